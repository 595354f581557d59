// Words and units for what the engine returns.

import { signal } from '@preact/signals'

import type { Autoscaler, Json, Sync, Workload } from './api'

/** The time of second 0 for live decisions and exports with dates; otherwise null. Without a zone, times are the browser's. */
export const origin = signal<{ ms: number; timeZone?: 'UTC' } | null>(null)

/** `1:45`, or `1:02:05` after an hour; if second 0 has a date, the time of day. */
export function clock(second: number): string {
  if (origin.value !== null) return wallClock(origin.value.ms + second * 1000, origin.value.timeZone)
  const two = (value: number) => String(value).padStart(2, '0')
  const whole = Math.round(second)
  const hours = Math.floor(whole / 3600)
  const minutes = Math.floor(whole / 60) % 60
  const seconds = two(whole % 60)
  if (hours >= 24) return `day ${Math.floor(hours / 24) + 1}, ${hours % 24}:${two(minutes)}:${seconds}`
  return hours > 0 ? `${hours}:${two(minutes)}:${seconds}` : `${minutes}:${seconds}`
}

/** An age, rounded: `45 s`, `3 min` or `1 h`. */
export function duration(seconds: number): string {
  if (seconds < 120) return `${seconds} s`
  return seconds < 3600 ? `${Math.floor(seconds / 60)} min` : `${Math.floor(seconds / 3600)} h`
}

/** A time without rounding, so that parts add up: `4 min 54 s`. Its spaces don't break a line. */
export function span(seconds: number): string {
  const parts = [
    [Math.floor(seconds / 3600), 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ]
  const said = parts.filter(([count]) => count !== 0).flat()
  return (said.length > 0 ? said : [0, 's']).join('\u00a0')
}

/** A time without the seconds, if it is ten minutes or more. */
export function roughly(seconds: number): string {
  return span(seconds < 600 ? seconds : Math.round(seconds / 60) * 60)
}

export function percent(value: number): string {
  return `${Number(value.toFixed(1))}%`
}

export function podHours(podSeconds: number): string {
  const hours = podSeconds / 3600
  return hours.toLocaleString('en', { maximumFractionDigits: hours < 10 ? 2 : hours < 100 ? 1 : 0 })
}

/** The name of a metric as people write it. */
export const metricName = (name: string) => name.replace(/^cpu\b/, 'CPU')

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

/** With a capital letter, unless the first word is a name such as `cpu`, `minReplicas` or `app.yaml`. */
export function capital(words: string): string {
  return words.replace(/^(?!cpu\b)[a-z](?=[a-z]*( |,|$))/, (letter) => letter.toUpperCase())
}

export function wallClock(instant: number, timeZone?: string): string {
  return new Date(instant).toLocaleTimeString('en-GB', { timeZone })
}

/** At most three decimals. */
export function short(value: number | string): string {
  return typeof value === 'string' ? value : String(Number(value.toFixed(3)))
}

export function cores(milli: number): string {
  return short(milli / 1000)
}

/** The load that is shown: the one that the autoscaler measures, if the workload has it. */
export function loadName(load: Workload, scaler: Autoscaler): string {
  const named = scaler.load !== null && scaler.load in load.demand_milli ? scaler.load : 'cpu'
  return named in load.demand_milli ? named : (Object.keys(load.demand_milli)[0] ?? named)
}

export interface Hold {
  label: string
  why: string
}

/** Why an autoscaler did not scale. The names are those of the records. */
const HOLDS: Record<string, Hold> = {
  'inside-tolerance': {
    label: 'within the tolerance',
    why: 'Usage is within the tolerance around the target.',
  },
  'inside-tolerance-after-refill': {
    label: 'waits for new pods (within the tolerance)',
    why: 'With the pods that have no metrics yet included, usage is within the tolerance around the target.',
  },
  'direction-flip': {
    label: 'waits for new pods (would scale the other way)',
    why: 'With the pods that have no metrics yet included, it would have to scale in the other direction.',
  },
  'count-guard': {
    label: 'waits for new pods (they contradict the ratio)',
    why: 'With the pods that have no metrics yet included, the number of pods would change in the wrong direction.',
  },
  'safer-rule': { label: 'kept by a safer rule', why: 'A rule that Kubernetes does not have prevents the change.' },
  'same-count': {
    label: 'rounds to the same replica count',
    why: 'Rounded up, the recommendation is the current replica count.',
  },
  'stabilization-window': {
    label: 'delayed by the stabilization window',
    why: 'An earlier recommendation in the stabilization window still applies.',
  },
  'rate-limit': { label: 'limited by scaling policies', why: 'The scaling policies do not allow a change yet.' },
  'direction-disabled': {
    label: 'this direction is switched off',
    why: 'selectPolicy: Disabled switches scaling in this direction off.',
  },
  'bound-min': { label: 'at minReplicas', why: 'The recommendation is below minReplicas.' },
  'bound-max': { label: 'at maxReplicas', why: 'The recommendation is above maxReplicas.' },
  'metrics-failed': { label: 'no metrics', why: 'No metric can be read.' },
  'partial-failure': {
    label: 'a metric is missing',
    why: 'A metric can’t be read. The other metrics recommend fewer replicas, which is not safe without it.',
  },
  selector: { label: 'the selector is wrong', why: 'The selector of the target is missing, invalid or ambiguous.' },
  'scale-unreadable': { label: 'the scale can’t be read', why: 'The scale of the target can’t be read.' },
  'target-taken': { label: 'another autoscaler scales it', why: 'Another autoscaler has the same target.' },
  paused: { label: 'paused', why: 'The target was scaled to zero replicas, which switches the autoscaler off.' },
  'option-paused': { label: 'paused by an annotation', why: 'The option “paused” prevents the change.' },
  'option-schedule': { label: 'kept by the schedule', why: 'The schedule requires this many replicas now.' },
  'option-fallback': {
    label: 'kept by the fallback',
    why: 'A metric can’t be read, so the fallback sets the replica count.',
  },
  'option-busy-pods': { label: 'waits for busy pods', why: 'A scale-down would remove pods that are busy.' },
}

export const isHold = (id: string) => Object.hasOwn(HOLDS, id)

export function hold(id: string): Hold {
  return HOLDS[id] ?? { label: id, why: '' }
}

/** The measured value: `84%`. */
export function measured(sync: Sync): string {
  const { percent, milli } = sync.compared ?? {}
  if (percent) return `${short(percent.value)}%`
  return milli ? cores(Number(milli.value)) : '–'
}

export interface Figure {
  name: string
  label: string
  unit: string
  why: string
  /** Whether it depends on the usage of a pod, which not every metric has. */
  ofUse?: boolean
}

/** The results, the most important first. */
export const FIGURES: Figure[] = [
  { name: 'seconds_above_target', label: 'above target', unit: 's', why: 'also within the tolerance', ofUse: true },
  { name: 'peak_percent', label: 'peak usage', unit: '%', why: 'the highest load of a pod', ofUse: true },
  { name: 'pod_seconds', label: 'pod-seconds', unit: '', why: 'the cost' },
  { name: 'scaling_actions', label: 'scaling actions', unit: '', why: 'up and down' },
  { name: 'max_replicas', label: 'most pods', unit: '', why: 'at the same time' },
  { name: 'reaction_seconds', label: 'slowest reaction', unit: 's', why: 'until it scaled up', ofUse: true },
  { name: 'p95_percent', label: 'usage, 95th percentile', unit: '%', why: 'rarely higher', ofUse: true },
  {
    name: 'unserved_core_seconds',
    label: 'unserved',
    unit: 'core s',
    why: 'more load than the pods could take',
    ofUse: true,
  },
  { name: 'flaps', label: 'flaps', unit: '', why: 'reversed within 10 minutes' },
  { name: 'final_replicas', label: 'pods at the end', unit: '', why: 'after the last sync' },
]

/** A difference with its sign. */
export function signed(value: number): string {
  return value > 0 ? `+${short(value)}` : short(value).replace('-', '−')
}

export function text(value: Json | undefined): string {
  return value === null || value === undefined ? '' : String(value)
}

/** Whether the label of an autoscaler needs attention, although its state is no failure. */
export const isWarning = (label: string) => ['Delayed', 'Risk'].includes(label)
