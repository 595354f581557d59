// What is one click away: all figures, and each sync with its steps. It is only drawn while it is open.

import { signal } from '@preact/signals'

import type { Autoscaler } from '../api'
import { autoscaler, difference, other, outcome, shown, workload } from '../state'
import { FIGURES, short, signed } from '../words'
import { AsTable } from './AsTable'
import { Log } from './Log'

const isOpen = signal(false)

export function More() {
  const [run, scaler, load] = [shown.value?.run, autoscaler.value, workload.value]
  if (!run || !scaler || !load) return null
  const basis = outcome.value?.figures?.basis
  return (
    <details class="more card" open={isOpen.value} onToggle={(event) => (isOpen.value = event.currentTarget.open)}>
      <summary>All results, and every sync</summary>
      {isOpen.value && (
        <>
          <AllFigures scaler={scaler} />
          {basis && <p class="why">Overload is the time with {basis[1]}.</p>}
          <Log />
          <AsTable run={run} scaler={scaler} load={load} />
        </>
      )}
    </details>
  )
}

function AllFigures({ scaler: { figures, target_percent: target } }: { scaler: Autoscaler }) {
  // Both runs are measured with the target of the pinned one.
  const line = other.value?.target_percent ?? target
  const known = FIGURES.filter(({ name, ofUse }) => name in figures && (target !== null || !ofUse))
  return (
    <dl class="all-figures">
      {known.map(({ name, label, unit, why }) => {
        const [value, change] = [figures[name], difference.value?.figures[name]]
        return (
          <div key={name} data-figure={name}>
            <dt>
              {name === 'seconds_above_target' && line !== target ? `above the pinned target of ${line}%` : label}
            </dt>
            <dd class="value">
              {typeof value === 'number' ? short(value) : '–'} <span class="unit">{unit}</span>{' '}
              {!!change && <span class="delta">{signed(change)}</span>}
            </dd>
            <dd class="why">{why}</dd>
          </div>
        )
      })}
    </dl>
  )
}
