// The answer to the question in the title of each scenario. Its numbers are from the run, and it is left out if the run doesn't bear it out.

import type { Autoscaler, Sync, Workload } from './api'
import { entryAt } from './paths'
import { overloadOf } from './reasons'
import { compared, other, result, scene, shown, workload } from './state'
import { clock, counted, percent, span } from './words'

/** What the answers are made of. */
interface Facts {
  scaler: Autoscaler
  load: Workload
  seconds: number
  rollouts: number[]
  overload: number
  /** The replicas at the start, at the most, and at the end. */
  first: number
  most: number
  last: number
  ups: Sync[]
  downs: Sync[]
}

const pods = (count: number) => counted(count, 'pod')
const figure = ({ scaler }: Facts, name: string) => scaler.figures[name] ?? 0
const highest = ({ load }: Facts, state: 'existing' | 'pending') => Math.max(...load.pods.map((one) => one[state]))

/** How long it takes from the first scale-up to the most pods. */
function growth({ ups, first, most }: Facts): string | undefined {
  const begin = ups[0]
  const peak = ups.find((sync) => sync.to === most)
  return begin && peak && begin !== peak
    ? `It grows from ${first} to ${pods(most)} in ${span(peak.at - begin.at)}`
    : undefined
}

/** Whether no scale-up has more than doubled the pods, or added four, within so many seconds. */
function atMostDoubles({ scaler: { syncs }, ups, first }: Facts, seconds: number): boolean {
  return ups.every(({ at, to }) => {
    const before = entryAt(syncs, at - seconds)?.to ?? first
    return to <= Math.max(2 * before, before + 4)
  })
}

/** The second at which the load of the article's scenarios, and of the orders, begins to rise. */
const RISE = 60
const followsRise = ({ ups }: Facts) => ups[0] && ups[0].at >= RISE && ups[0]

const ANSWERS: Record<string, (facts: Facts) => string | false | undefined> = {
  'article-ramp': ({ first, most, ups: [up] }) =>
    up &&
    up.at > RISE + 15 &&
    `It follows from ${first} to ${pods(most)}, but late: the first scale-up is at ${clock(up.at)}.`,
  'article-spike': (facts) => {
    const down = facts.downs.find((sync) => sync.from === facts.most)
    const end = down ? clock(down.at) : 'the end'
    return followsRise(facts) && `The spike takes it to ${pods(facts.most)}. You pay for those until ${end}.`
  },
  'diurnal-week': (facts) => {
    const saved = Math.round(100 * (1 - figure(facts, 'pod_seconds') / (facts.most * facts.seconds)))
    const isWeek = facts.seconds >= 6 * 86400
    return (
      saved > 0 && isWeek && `It costs ${percent(saved)} less than running its peak of ${pods(facts.most)} all week.`
    )
  },
  'oversized-week': ({ scaler: { target_percent: target } }) =>
    !!target &&
    `The target is ${percent(target)}. Pin this run and raise it, or let “Find better settings” choose one.`,
  flapping: (facts) =>
    figure(facts, 'flaps') > 1 &&
    `It follows the rises and falls of the load, and reverses ${figure(facts, 'flaps')} of ` +
      `${figure(facts, 'scaling_actions')} scaling actions. A longer scale-down window calms it.`,
  'retry-storm': ({ first, most, overload }) =>
    overload > 20 &&
    most > first &&
    `The spike lasts 20 s, but retries keep the load high until there are enough pods. It scales up to ${most}.`,
  'slow-jvm': ({ scaler: { budget }, ups }) =>
    !!budget?.startup_seconds &&
    ups[0] &&
    `A new pod helps only after about ${span(budget.startup_seconds)}. Until then, the old pods carry the rise.`,
  'failing-probes': ({ first, most, load }) =>
    first > 2 &&
    load.pods.some((one) => one.existing - one.ready >= 2) &&
    'Two pods are not ready for 90 s, and the others take their load. ' +
      (most > first ? `It scales up to ${pods(most)}.` : 'It adds no pod.'),
  'rollout-under-load': ({ rollouts: [at], scaler: { syncs }, downs }) => {
    const isDelayed = (sync: Sync) => Number(sync.ratio_refilled) > Number(sync.ratio) && Number(sync.ratio) < 1
    const down = downs.find((sync) => sync.at >= (at ?? 0))
    return (
      at !== undefined &&
      syncs.some((sync) => sync.at >= at && isDelayed(sync)) &&
      `The rollout begins at ${clock(at)}. New pods without metrics count as busy, which delays a scale-down` +
        (down ? `: the first is at ${clock(down.at)}.` : '.')
    )
  },
  'canary-shared-labels': ({ first, last }) =>
    `It also counts the pods of the canary, which it can’t scale. Its own pods go from ${first} to ${last}.`,
  'nodes-full': (facts) =>
    highest(facts, 'pending') > 1 && `Up to ${pods(highest(facts, 'pending'))} are Pending until a new node is there.`,
  'quota-bound': (facts) =>
    facts.most > highest(facts, 'existing') &&
    `It scales to ${facts.most} replicas, but only ${pods(highest(facts, 'existing'))} can be created.`,
  'metric-outage': ({ scaler: { syncs } }) => {
    const blind = syncs.filter((sync) => sync.hold === 'metrics-failed').length
    return blind > 0 && `Without metrics it keeps its pods: ${counted(blind, 'sync')} can’t decide.`
  },
  'memory-never-shrinks': ({ first, last, downs }) =>
    last > first &&
    downs.length === 0 &&
    `More pods don’t lower the memory of each. It goes from ${first} to ${pods(last)}, and stays there.`,
  'queue-from-zero': ({ ups, downs, last }) => {
    const [up, down] = [ups.find((sync) => sync.from === 0), downs.at(-1)]
    const end = last === 0 && down ? `, and is back at zero at ${clock(down.at)}` : ''
    return up && `It reads the queue even without pods. It starts the first at ${clock(up.at)}${end}.`
  },
  'metric-kinds': ({ first, most }) =>
    most > first && `Choose a type in the menu above. When this metric rises by half, ${pods(first)} become ${most}.`,
  'external-every-3-seconds': (facts) => {
    const up = followsRise(facts)
    const period = span(facts.scaler.period_seconds)
    return up && `The orders jump at 1:00. With a sync every ${period}, the first scale-up is at ${clock(up.at)}.`
  },
  'short-period-flags': (facts) =>
    !facts.scaler.has_behavior && growth(facts) && `Without behavior, each sync may double the pods. ${growth(facts)}.`,
  'short-period-behavior': (facts) =>
    facts.scaler.has_behavior &&
    facts.scaler.period_seconds < 15 &&
    atMostDoubles(facts, 15) &&
    growth(facts) &&
    `Yes: by default, the pods may only double or grow by four in 15 s. ${growth(facts)}.`,
}

/** What two sync periods give on average, if nothing else differs between the compared runs. */
function comparedPeriods(): string | undefined {
  const [own, theirs] = [result.value?.outcome.means, compared.value?.means]
  const [period, otherPeriod] = [result.value?.scaler.period_seconds, other.value?.period_seconds]
  if (!own?.figures.basis || !theirs || !period || !otherPeriod) return undefined

  return (
    `On average over ${own.timings} timings of the syncs, it is ${own.figures.basis[0]} for ` +
    `${span(overloadOf(own.figures))} with a sync every ${span(period)}, and for ` +
    `${span(overloadOf(theirs))} with one every ${span(otherPeriod)}.`
  )
}

function ofScenario(): string | undefined {
  const { preset, changes, step } = scene.value
  const [run, load] = [shown.value?.run, workload.value]
  if (!result.value || !run || !load || preset === null || step !== null || 'traffic' in changes) return undefined

  const { scaler, outcome } = result.value
  const facts: Facts = {
    scaler,
    load,
    seconds: run.seconds,
    rollouts: outcome.rollouts,
    overload: outcome.figures?.overload_seconds ?? 0,
    first: scaler.syncs[0]?.from ?? 0,
    most: scaler.figures['max_replicas'] ?? 0,
    last: scaler.figures['final_replicas'] ?? 0,
    ups: scaler.syncs.filter((sync) => sync.to > sync.from),
    downs: scaler.syncs.filter((sync) => sync.to < sync.from),
  }
  return (Object.hasOwn(ANSWERS, preset) && ANSWERS[preset]?.(facts)) || undefined
}

/** The line below the causes. */
export function takeaway(): string | undefined {
  return comparedPeriods() ?? ofScenario()
}
