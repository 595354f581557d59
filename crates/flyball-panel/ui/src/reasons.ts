// Words for the overload and its causes, and for one sync. Every number in them comes from the engine.

import type { Autoscaler, Causes, NarrowerTolerance, Option, Otherwise, Sync, Usage } from './api'
import { capital, counted, hold, isHold, percent, podHours, roughly, short, span } from './words'

/** A piece of the sentence on top. One with a cause has its colour. */
export interface Piece {
  text: string
  cause?: string
}

/** The overload in seconds, which is never longer than the run. */
export function overloadOf(usage: Usage): number {
  return Math.min(usage.overload_seconds, usage.seconds - 1)
}

/** The overload of the headline and its causes, as one sentence. Without overload, it is empty. */
export function sentence({ seconds, parts }: Causes, { basis }: Usage, scaler: Autoscaler): Piece[] {
  if (seconds === 0 || basis === null) return []
  const pieces = parts.flatMap(([cause, time], index): Piece[] => [
    { text: parts.length > 1 ? roughly(time) : 'all of it', cause },
    { text: ` ${because(cause, scaler)}${index + 1 < parts.length ? ', ' : '.'}` },
  ])
  return [{ text: `${capital(basis[0])} for ${roughly(seconds)}: ` }, ...pieces]
}

/** Overload and cost, as one sentence. `start` is its subject, with any assumed load before it. */
export function summary(usage: Usage, start: string): Piece[] {
  const { overload_seconds: overload, settled_seconds: settled = 0, pod_seconds: cost, basis } = usage
  const costs = `costs ${podHours(cost)}\u00a0pod-hours.`
  if (basis === null) return [{ text: `${start} ${costs}` }]
  if (overload === 0) return [{ text: `${start} is never ${basis[0]}, and ${costs}` }]
  if (overload === settled) return [{ text: `${start} is ${basis[0]}, but within the tolerance, and ${costs}` }]

  const endless = usage.stays_overloaded
  return [
    { text: endless ? `${start} stays ${basis[0]} ` : `${start} is ${basis[0]} for ` },
    { text: endless ? 'until the end' : roughly(overload - settled), cause: 'overload' },
    { text: `${settled > 0 ? ', then within the tolerance' : ''}, and ${costs}` },
  ]
}

/** The waits and the cost of a queue, as one sentence. */
export function waits({ wait_words, pod_seconds }: Usage, subject: string): Piece[] {
  return [{ text: `${wait_words?.[0]}, and ${subject} costs ${podHours(pod_seconds)}\u00a0pod-hours.` }]
}

function because(cause: string, { syncs }: Autoscaler): string {
  const tolerance = (syncs.find((sync) => sync.band)?.band?.[1] ?? 1) - 1
  const words: Record<string, string> = {
    starting: 'while new pods started',
    pending: 'while new pods were pending',
    unready: 'while pods were not ready',
    quota: 'because pods could not be created',
    tolerance:
      tolerance > 0
        ? `because changes below ${percent(tolerance * 100)} are ignored`
        : 'because the metric is rounded down',
    sync: 'waiting for the next sync',
    metrics: 'because the metrics showed less than the real load',
    failure: 'because the autoscaler could not decide',
    maximum: 'at maxReplicas',
    behavior: 'because a window or policy delayed the scale-up',
    paused: 'because the autoscaler was paused',
  }
  return words[cause] ?? cause
}

/** The colours of the dots, in the order of the legend. Most are those of a cause. */
export const DOTS = {
  scaled: 'scaled',
  tolerance: 'within the tolerance',
  starting: 'waits for new pods',
  behavior: 'delayed by a window or policy',
  maximum: 'at maxReplicas',
  paused: 'paused',
  option: 'kept by an option',
  calm: 'no change',
  failure: 'could not decide',
}

const OF_HOLD: Record<string, keyof typeof DOTS> = {
  'inside-tolerance': 'tolerance',
  'inside-tolerance-after-refill': 'starting',
  'direction-flip': 'starting',
  'count-guard': 'starting',
  'same-count': 'calm',
  'bound-min': 'calm',
  'bound-max': 'maximum',
  'stabilization-window': 'behavior',
  'rate-limit': 'behavior',
  'direction-disabled': 'behavior',
  'partial-failure': 'failure',
  'safer-rule': 'option',
  'option-paused': 'paused',
  'option-schedule': 'option',
  'option-fallback': 'option',
  'option-busy-pods': 'option',
}

export function dot(sync: Sync): keyof typeof DOTS {
  const id = sync.hold
  if (sync.from !== sync.to) return 'scaled'
  if (id === undefined) return 'calm'
  return OF_HOLD[id] ?? (sync.recommendation === null ? 'failure' : 'calm')
}

/** The result of a sync, without its numbers. */
export function outcome(sync: Sync): string {
  const id = sync.hold
  if (id !== undefined) return hold(id).label
  return sync.to > sync.from ? 'scales up' : sync.to < sync.from ? 'scales down' : 'no reason recorded'
}

/** The reasons of syncs that have read no replica count. The engine gives them 0 for the chart. */
const WITHOUT_REPLICAS = ['scale-unreadable', 'target-taken']

/** What a sync did, in a few words. */
export function verdict(sync: Sync): string {
  const replicas = counted(sync.to, 'replica')
  if (sync.from !== sync.to) return `Scales ${sync.to > sync.from ? 'up' : 'down'} from ${sync.from} to ${replicas}`
  if (sync.hold === undefined) return `Stays at ${replicas}`
  if (WITHOUT_REPLICAS.includes(sync.hold)) return `No decision: ${outcome(sync)}`
  return `Stays at ${replicas}: ${dot(sync) === 'starting' ? DOTS.starting : outcome(sync)}`
}

/** A step of a decision at `atMs`. The engine has every digit, times since 1970, and the reasons' names in records. */
export function stepInWords(step: string, atMs: number, sync: Sync): string {
  // The sync's own reason also considers minReplicas.
  const reason = (id: string) => (step.startsWith('decision') ? outcome(sync) : hold(id).label)
  return step
    .replace(/ at (\d+) ms$/, (_, then) => `, ${span(Math.round((atMs - Number(then)) / 1000))} earlier`)
    .replace(/rounded up from (\d+)\.000\d+/, 'rounded up from just over $1')
    .replace(/\d+\.\d{4,}/g, (number) => short(Number(number)))
    .replace(/ \(([a-z-]+)\)$/, (whole, id) => (isHold(id) ? `: ${reason(id)}` : whole))
    .replaceAll('->', '→')
}

/** The measured value for a ratio, in the unit of the metric. */
function amount({ compared }: Sync, ratio: number): string {
  if (compared?.percent) return percent(compared.percent.target * ratio)
  return short(((compared?.milli?.target ?? 0) * ratio) / 1000)
}

/** The numbers that a sync decided with. Without `hasRefill`, it does not say how pods without metrics count. */
export function numbers(sync: Sync, hasRefill = true): string {
  // The line of the engine begins with the replica count and the reason, which the verdict has.
  if (sync.ratio === undefined) return capital(sync.text.split(`: ${sync.hold}: `).at(-1) ?? '')
  const ratio = Number(sync.ratio)
  const said = [`${amount(sync, ratio)} measured ÷ ${amount(sync, 1)} target = ${short(sync.ratio)}.`]
  if (hasRefill && sync.ratio_refilled !== undefined) {
    said.push(
      `Only ${sync.reporting} of ${sync.existing} pods have metrics; with all pods counted, the ratio is ${short(sync.ratio_refilled)}.`,
    )
  }
  const isAsked = sync.recommendation !== null && !['tolerance', 'starting'].includes(OF_HOLD[sync.hold ?? ''] ?? '')
  if (isAsked) said.push(`It recommends ${counted(sync.recommendation ?? 0, 'replica')}.`)
  if (sync.held_by) said.push(`Earlier in its window, it recommended ${sync.held_by[0]}.`)
  return said.join(' ')
}

const WITHOUT_OPTION: Record<Option, string> = {
  'option-paused': 'Without the pause',
  'option-schedule': 'Without the schedule',
  'option-fallback': 'Without the fallback',
  'option-busy-pods': 'If no pod were busy',
}

/** What would have given another replica count, as a sentence. */
export function otherwise(change: Otherwise, sync: Sync): string {
  switch (change.kind) {
    case 'without-option':
      if (change.replicas === null) return hold(change.option).why
      return `${WITHOUT_OPTION[change.option]}, it would have ${counted(change.replicas, 'replica')}.`
    case 'hold':
      return hold(sync.hold ?? '').why
    case 'higher-max':
      return `With a higher maxReplicas, it could scale up towards ${change.replicas}.`
    case 'lower-min':
      return `With a lower minReplicas, it could scale down towards ${change.replicas}.`
    case 'without-window':
      return `Without the stabilization window, it would go towards ${counted(change.replicas, 'replica')}.`
    case 'without-rate-limit':
      return `Without its limit on the scaling rate, it would go to ${counted(change.replicas, 'replica')}.`
    case 'wider-tolerance':
      return `With a tolerance of more than ${percent(change.percent)}, it would have stayed at ${sync.from}.`
    case 'narrower-tolerance':
      return narrower(change)
    case 'outside-band':
      return change.narrower ? `${edges(sync)} ${narrower(change.narrower)}` : edges(sync)
    case 'all-pods-report':
      return 'Once all pods have metrics, it decides from what they really use.'
    case 'whole-pod':
      return 'The replica count is rounded up, so it only changes when a whole pod is spare or missing.'
  }
}

function narrower(tolerance: NarrowerTolerance): string {
  return `With a tolerance below ${percent(tolerance.percent)}, it would recommend ${tolerance.replicas}.`
}

function edges(sync: Sync): string {
  return sync.band ? `It only acts above ${amount(sync, sync.band[1])} or below ${amount(sync, sync.band[0])}.` : ''
}
