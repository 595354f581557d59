// Which seconds of a run the chart shows.

import { computed } from '@preact/signals'

import type { Workload } from './api'
import { isLive, isOwn, move, otherWorkload, scene, shown, workload } from './state'

/** The view goes on for this share of its length after the last change. */
const MARGIN = 0.25
/** The view is at least this long, in seconds. */
const LENGTH_MIN = 300

const wholeRun = computed(() => shown.value?.run?.seconds ?? 0)

/** The second from which the pods and the load stay the same. */
function settledAt({ pods, demand_milli: demand }: Workload, stepSeconds: number): number {
  const changes = Object.values(demand).map((values) => values.findLastIndex((value) => value !== values.at(-1)) + 1)
  // A queue has no demand to draw, so it is unknown when that settles.
  return changes.length === 0 ? Infinity : Math.max(pods.at(-1)?.at ?? 0, ...changes.map((step) => step * stepSeconds))
}

/** The end without a zoom. The view of a user's own service ends soon after it has settled. */
const usualEnd = computed(() => {
  const run = shown.value?.run
  if (!run || !isOwn.value || isLive.value) return wholeRun.value

  const both = [workload.value, otherWorkload.value].filter((one) => one !== undefined)
  const settled = Math.max(...both.map((one) => settledAt(one, run.step_seconds)))
  const end = Math.ceil((settled * (1 + MARGIN)) / LENGTH_MIN) * LENGTH_MIN
  return Math.min(run.seconds, Math.max(LENGTH_MIN, end))
})

/** The run may have become shorter than the zoom. */
export const shownTime = computed<[number, number]>(() => {
  const [from, to] = scene.value.zoom ?? [Infinity, 0]
  return from < wholeRun.value ? [from, Math.min(to, wholeRun.value)] : [0, usualEnd.value]
})

export const showsWholeRun = computed(() => shownTime.value[0] <= 0 && shownTime.value[1] === wholeRun.value)

export function showWholeRun(): void {
  move({ zoom: usualEnd.value < wholeRun.value ? [0, wholeRun.value] : null })
}
