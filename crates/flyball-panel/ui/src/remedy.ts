// Finds the slider that removes most of a run's overload, by simulating a likely value of each.

import { signal } from '@preact/signals'

import type { Answer, Autoscaler, Point, Question } from './api'
import { type Range, SLIDERS, keyIn, range } from './controls'
import { ask } from './engine'

/** A slider must remove this part of the overload. */
const WORTH = 0.1

/** **Bound:** a recommendation that sets the range of a slider. A load in the wrong unit can call for millions of pods. */
const RECOMMENDED_MAX = 1000

interface Trial {
  slider: Range
  value: number
}

/** The slider, and the text of its scenario. It is null if the pods are never overloaded, or if no slider helps. */
export const remedy = signal<{ text: string; slider: Range | null } | null>(null)

/** Chooses once for each scenario, so that the sliders keep their order while one of them moves. */
export async function chooseRemedy(run: Question, answer: Answer): Promise<void> {
  if (answer.run && remedy.peek()?.text !== run.text) remedy.value = { text: run.text, slider: await best(run, answer) }
}

async function best(run: Question, answer: Answer): Promise<Range | null> {
  const today = answer.outcomes[0]?.figures
  if (!today?.overload_seconds || answer.outcomes[0]?.backlog) return null

  const all = trials(answer)
  const sliders = Object.fromEntries(all.map(({ slider, value }) => [keyIn(answer, 0, slider.name), [value]]))
  const points = await ask<Record<string, (Point | null)[]>>('curves', { run, autoscaler: 0, sliders }).catch(
    () => null,
  )

  // A few more flaps can be chance.
  const flapsAllowed = 1.25 * today.flaps + 5
  const overload = ({ slider }: Trial) => {
    const point = points?.[keyIn(answer, 0, slider.name)]?.[0]
    return point && point.flaps <= flapsAllowed ? point.missing_pod_seconds : Infinity
  }
  const helpful = all.filter((trial) => overload(trial) <= (1 - WORTH) * today.missing_pod_seconds)
  return helpful.toSorted((one, two) => overload(one) - overload(two))[0]?.slider ?? null
}

/** The maximum, or the highest recommendation if that is more. */
function highestReplicas({ syncs, replicas_max: maximum = 1 }: Autoscaler): number {
  return syncs.reduce((most, sync) => Math.max(most, Math.min(sync.recommendation ?? 0, RECOMMENDED_MAX)), maximum)
}

/** These are for the first autoscaler. The target is left out, because a lower one adds cost at all times. */
function trials(answer: Answer): Trial[] {
  const setting = (name: string) => answer.controls[keyIn(answer, 0, name)]
  const scaler = answer.run?.autoscalers[0]
  const most = 2 * (scaler ? highestReplicas(scaler) : 1)
  const maximum = range('max', 'maxReplicas', 'The highest replica count', '', [scaler?.replicas_min || 1, most, 1])
  const upWindow = range('upWindow', 'Scale-up window', 'How long it waits before it adds pods', 's', [0, 900, 15])
  const interval = range('scrapeInterval', 'Metrics interval', 'How often the pods are measured', 's', [0, 120, 1])

  const hasWindow = Number(setting('upWindow')?.value) > 0
  const all = [
    { slider: maximum, value: most },
    ...(hasWindow ? [{ slider: upWindow, value: 0 }] : []),
    { slider: SLIDERS.startup, value: 5 },
    { slider: SLIDERS.tolerance, value: 0.05 },
    { slider: SLIDERS.period, value: 3 },
    { slider: interval, value: 3 },
  ]
  return all.filter(({ slider }) => !setting(slider.name)?.idle)
}
