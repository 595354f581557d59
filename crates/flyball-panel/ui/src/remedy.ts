// Chooses the slider that acts on the largest cause of a run's overload.

import type { Answer, Outcome, Run } from './api'
import { type Range, SLIDERS, range } from './controls'

/** Null if the pods are never overloaded, or if no slider changes the cause. The controls change the first autoscaler. */
export function remedy({ run, outcomes: [outcome], controls }: Answer): Range | null {
  const scaler = run?.autoscalers[0]
  if (!run || !scaler || !outcome?.figures?.overload_seconds) return null
  const most = 2 * Math.max(scaler.replicas_max ?? 1, scaler.stuck?.replicas ?? 0)
  const isSet = (name: string) => Number(controls[name]?.value) > 0
  const sliders: Record<string, Range | false> = {
    maximum: range('max', 'maxReplicas', 'The highest replica count', '', [scaler.replicas_min || 1, most, 1]),
    behavior:
      isSet('upWindow') &&
      range('upWindow', 'Scale-up window', 'How long it waits before it adds pods', 's', [0, 900, 15]),
    metrics:
      isSet('scrapeInterval') &&
      range('scrapeInterval', 'Metrics interval', 'How often the pods are measured', 's', [0, 120, 1]),
    starting: SLIDERS.startup,
    tolerance: !controls['upTolerance']?.is_set && SLIDERS.tolerance,
    sync: SLIDERS.period,
  }
  const slider = sliders[largestCause(run, outcome) ?? '']
  return slider && !controls[slider.name]?.idle ? slider : null
}

/** The cause with the most time in overload. A short overload may fall between two values of the chart; then the peak decides. */
function largestCause({ autoscalers: [scaler], workloads, step_seconds: step }: Run, { causes, figures }: Outcome) {
  const loads = (scaler?.utilization_percent ?? []).map((load) => load ?? Infinity)
  const line = figures?.line
  const request = line && workloads[scaler?.workload ?? 0]?.request_milli?.[line.metric]
  const high = Math.min(request ? (100 * line.per_pod_milli) / request : 0, Math.max(...loads))
  const time = (cause: string) =>
    causes.spans
      .filter((span) => span[2] === cause)
      .flatMap(([from, to]) => loads.slice(from / step, to / step))
      .filter((load) => load >= high).length
  return causes.parts.map(([cause]) => cause).toSorted((one, two) => time(two) - time(one))[0]
}
