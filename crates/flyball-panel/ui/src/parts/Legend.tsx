// Names the dots, lines and fills that the chart has.

import type { Autoscaler } from '../api'
import { SLIDERS } from '../controls'
import { DOTS } from '../reasons'
import { isLive, isPhone, keyOf, other, preview, scene, shows, workload } from '../state'
import { percent } from '../words'
import { capacityOf, drawnSyncs, shownDot } from './Plots'
import { written } from './Slider'

export function Legend({ scaler }: { scaler: Autoscaler }) {
  const kinds = new Set<string>(drawnSyncs(scaler).map((sync) => shownDot(sync)))
  const pods = workload.value?.pods ?? []
  const { changes, other: pinned, otherText, step } = scene.value
  const differing = Object.values(SLIDERS).flatMap((of) => {
    const value = pinned?.[keyOf(of.name)]
    return typeof value === 'number' && value !== changes[keyOf(of.name)]
      ? `${of.label.toLowerCase()} ${written(of, value)}`
      : []
  })
  const target = scaler.target_percent
  const capacity = capacityOf()
  const ofPin = preview.value
    ? 'today'
    : ['pinned run', ...(otherText === null ? differing : ['before your edit'])].join(', ')
  const second = pinned ? ofPin : `${other.value?.name}, with a sync every ${other.value?.period_seconds} s`
  const marks: [string, string, unknown][] = [
    // A wide chart has these two labels next to the lines.
    ['target', `target ${percent(target ?? 0)}`, isPhone.value && target !== null && shows('syncs')],
    ['capacity', capacity?.name ?? '', isPhone.value && capacity],
    ['overload-area', 'above the request', !shows('syncs')],
    ['range', 'lowest to highest load', drawnSyncs(scaler).length < scaler.syncs.length && shows('syncs')],
    ['starting', isLive.value ? 'pods without metrics' : 'pods starting', pods.some((one) => one.starting > 0)],
    ['waiting', 'pods pending', pods.some((one) => one.pending > 0)],
    ['waiting', 'pods not measured', pods.some((one) => one.is_unknown)],
    [
      'surplus',
      'spare pods',
      shows('window') &&
        scaler.syncs.some((sync) => sync.held_by && sync.surplus > 0 && sync.to > (scaler.replicas_min ?? 0)),
    ],
    ['pinned', step ? 'before your changes' : second, other.value],
  ]
  return (
    <ul class="legend" aria-label="Legend">
      {Object.entries(DOTS).map(
        ([kind, words]) =>
          kinds.has(kind) && (
            <li key={kind}>
              <i class="dot" data-cause={kind} />
              {words}
            </li>
          ),
      )}
      {marks.map(
        ([mark, words, isShown]) =>
          !!isShown && (
            <li key={words}>
              <i class={`mark ${mark}`} />
              {words}
            </li>
          ),
      )}
    </ul>
  )
}
