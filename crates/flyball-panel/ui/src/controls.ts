// The controls in the order of the page: the names of the engine's controls, with their labels and limits.

import type { Answer, Changes, Target } from './api'

export type Unit = 's' | '%' | '' | 'cores'

interface Named {
  name: string
  label: string
  why: string
}

export interface Limits {
  min: number
  max: number
  /** The step of the arrow keys. Other values are possible, but only whole numbers if the step is one. */
  step: number
}

interface Bounded extends Named, Limits {
  unit: Unit
}

export interface Range extends Bounded {
  kind: 'range'
  /** The value of the page for 1 of the scenario: 100 shows a fraction in percent. */
  times?: number
}

export interface Count extends Bounded {
  kind: 'count'
  /** What applies to an empty field. */
  unset?: string
}

export interface Choice extends Named {
  kind: 'choice'
  options: [string, string][]
}

export interface Policies extends Named {
  kind: 'policies'
}

export type Control = Count | Choice | Policies

export interface Group {
  name: string
  title: string
  why: string
  controls: Control[]
}

const SELECT: [string, string][] = [
  ['Max', 'the largest change'],
  ['Min', 'the smallest change'],
  ['Disabled', 'never'],
]

function direction(way: 'up' | 'down', verb: string): Control[] {
  const unset = way === 'up' ? '0' : 'flag'
  return [
    {
      kind: 'count',
      name: `${way}Window`,
      label: `${verb}: window`,
      why: 'stabilizationWindowSeconds',
      min: 0,
      max: 3600,
      step: 15,
      unit: 's',
      unset,
    },
    {
      kind: 'count',
      name: `${way}Tolerance`,
      label: `${verb}: tolerance`,
      why: 'As a fraction of the target, in place of the flag',
      min: 0,
      max: 1,
      step: 0.01,
      unit: '',
      unset: 'flag',
    },
    { kind: 'choice', name: `${way}Select`, label: `${verb}: selectPolicy`, why: '', options: SELECT },
    {
      kind: 'policies',
      name: `${way}Policies`,
      label: `${verb}: policies`,
      why: 'How many pods may be added or removed in a time',
    },
  ]
}

/** Why a number can't be used; null if it can. */
export function refusal({ min, max, step }: Limits, typed: number): string | null {
  if (Number.isNaN(typed)) return 'Not used: this is not a number.'
  if (typed < min) return `Not used: the smallest value is ${min}.`
  if (typed > max) return `Not used: the largest value is ${max}.`
  if (Number.isInteger(step) && !Number.isInteger(typed)) return 'Not used: this must be a whole number.'
  return null
}

export const range = (
  name: string,
  label: string,
  why: string,
  unit: Unit,
  [min, max, step]: [number, number, number],
) => ({ kind: 'range', name, label, why, unit, min, max, step }) satisfies Range

export const SLIDERS = {
  target: range('target', 'Target', 'The load to keep, in percent of the request', '%', [30, 130, 1]),
  tolerance: {
    ...range('tolerance', 'Tolerance', 'Smaller deviations from the target are ignored', '%', [0, 0.5, 0.01]),
    times: 100,
  },
  startup: range('startup', 'Start-up of a pod', 'Until it is ready and takes load', 's', [0, 300, 1]),
  period: range('period', 'Sync period', 'The time between two syncs', 's', [1, 61, 1]),
  window: range('window', 'Scale-down window', 'How long it waits before it removes pods', 's', [0, 900, 15]),
} satisfies Record<string, Range>

const AVERAGE_TARGETS = ['externalTarget', 'podsTarget', 'objectTarget']

/** The slider for the target of a metric. For an amount, such as the length of a queue, it goes up to four times the scenario's own. */
export function targetSlider({ control: name, metric, is_percent: isPercent, value }: Target): Range {
  const label = `Target for ${metric}`
  if (isPercent) return { ...SLIDERS.target, name, label }
  const step = Math.max(0.001, 10 ** Math.floor(Math.log10(value / 5)))
  return range(name, label, 'The load to keep for each pod', '', [step, 4 * value, step])
}

/** The name under which a control changes the workload of an autoscaler. Those of the whole scenario have only one. */
export function keyIn(answer: Answer | null, autoscaler: number, name: string): string {
  const key = `${answer?.outcomes[autoscaler]?.workload}.${name}`
  return answer?.controls[key] ? key : name
}

export const REPLICAS = range('replicas', 'Replicas', 'The number of pods that share the traffic', '', [1, 4, 1])

export const TRAFFIC: Choice = {
  kind: 'choice',
  name: 'traffic',
  label: 'Traffic',
  why: '',
  options: [
    ['ramp', 'triples in five minutes'],
    ['spike', 'four times for three minutes'],
    ['wave', 'a wave of five minutes'],
    ['noise', 'noise'],
    ['constant', 'constant'],
  ],
}

export const GROUPS: Group[] = [
  {
    name: 'rules',
    title: 'Controller rules',
    why: '',
    controls: [
      {
        kind: 'choice',
        name: 'missing',
        label: 'Pods without metrics',
        why: 'Kubernetes has no setting for this',
        options: [
          ['count', 'counted, as in Kubernetes'],
          ['ignore', 'left out'],
        ],
      },
      {
        kind: 'choice',
        name: 'profile',
        label: 'Arithmetic',
        why: 'How the load is rounded and compared with the tolerance',
        options: [
          ['upstream', 'Kubernetes 1.33 and later'],
          ['upstream-1.32', 'Kubernetes 1.32 and earlier'],
          ['fraction', 'exact fractions'],
        ],
      },
    ],
  },
  {
    name: 'size',
    title: 'Replicas and pods',
    why: '',
    controls: [
      { kind: 'count', name: 'min', label: 'minReplicas', why: '', min: 0, max: 10000, step: 1, unit: '' },
      { kind: 'count', name: 'max', label: 'maxReplicas', why: '', min: 1, max: 10000, step: 1, unit: '' },
      {
        kind: 'count',
        name: 'replicas',
        label: 'Replicas at the start',
        why: '',
        min: 0,
        max: 10000,
        step: 1,
        unit: '',
      },
      {
        kind: 'count',
        name: 'request',
        label: 'CPU request',
        why: 'Of each pod',
        min: 0.05,
        max: 64,
        step: 0.05,
        unit: 'cores',
      },
      {
        kind: 'count',
        name: 'shutdown',
        label: 'Shutdown',
        why: 'Until a deleted pod is gone',
        min: 0,
        max: 3600,
        step: 1,
        unit: 's',
      },
    ],
  },
  {
    name: 'time',
    title: 'Periods and metrics',
    why: '',
    controls: [
      { kind: 'count', name: 'duration', label: 'Simulated time', why: '', min: 60, max: 604800, step: 60, unit: 's' },
      {
        kind: 'count',
        name: 'ownPeriod',
        label: 'Own sync period',
        why: 'syncPeriodSeconds, which Kubernetes 1.37 does not have',
        min: 3,
        max: 3600,
        step: 1,
        unit: 's',
        unset: 'flag',
      },
      {
        kind: 'count',
        name: 'scrapeInterval',
        label: 'Metrics interval',
        why: '0: measured at each sync',
        min: 0,
        max: 300,
        step: 5,
        unit: 's',
      },
      { kind: 'count', name: 'scrapeLag', label: 'Metrics delay', why: '', min: 0, max: 300, step: 5, unit: 's' },
      {
        kind: 'count',
        name: 'initialization',
        label: 'CPU initialization',
        why: 'In this time, CPU samples of new pods may be ignored',
        min: 0,
        max: 3600,
        step: 15,
        unit: 's',
      },
      { kind: 'count', name: 'readiness', label: 'Initial readiness', why: '', min: 0, max: 3600, step: 5, unit: 's' },
    ],
  },
  {
    name: 'behavior',
    title: 'behavior',
    why: 'Once a field is set, scaling policies limit scale-ups, and the scale-down window ends one sync earlier.',
    controls: [...direction('up', 'Scale up'), ...direction('down', 'Scale down')],
  },
]

/** Whether the engine has a control with this name. A field of the autoscaler without a control has its path as the name. */
export function isControl(key: string): boolean {
  const name = key.replace(/^\d+\./, '')
  const shown = GROUPS.flatMap(({ controls }) => controls.map((of) => of.name))
  return (
    [...shown, ...Object.keys(SLIDERS), ...AVERAGE_TARGETS, 'traffic', 'behavior', 'seed', 'tuned'].includes(name) ||
    /^(deployment\.)?spec\./.test(name)
  )
}

function experiment(name: string, scenario: string, changes: Changes) {
  return { name, scenario, changes: { profile: 'fraction', ...changes } }
}

/** The experiments of the article that the panel is based on. They use exact fractions. */
export const EXPERIMENTS = [
  experiment('Ramp: what do the defaults do?', 'article-ramp', {}),
  experiment('Ramp: a tolerance of 30%?', 'article-ramp', { tolerance: 0.3 }),
  experiment('Ramp: no tolerance?', 'article-ramp', { tolerance: 0 }),
  experiment('Ramp: ignore pods without metrics?', 'article-ramp', { missing: 'ignore' }),
  experiment('Ramp: pods that start in 5 s?', 'article-ramp', { startup: 5 }),
  experiment('Ramp: pods that start in 120 s?', 'article-ramp', { startup: 120 }),
  experiment('Ramp: pods that start in 240 s?', 'article-ramp', { startup: 240 }),
  experiment('Spike: what do the defaults do?', 'article-spike', {}),
  experiment('Spike: no window?', 'article-spike', { window: 0 }),
  experiment('Spike: a window of 150 s?', 'article-spike', { window: 150 }),
  experiment('Spike: a window of 600 s?', 'article-spike', { window: 600 }),
  experiment('Spike: no window, and slow pods?', 'article-spike', { window: 0, startup: 240 }),
]
