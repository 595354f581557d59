// The three figures of a run, each with its difference to the pinned run.

import type { Usage } from '../api'
import { overloadOf } from '../reasons'
import { compared, isOwn, outcome } from '../state'
import { counted, podHours, span } from '../words'

interface Headline {
  name: string
  label: string
  of: (usage: Usage) => number
  write: (value: number) => string
  unit: (usage: Usage) => string
}

const HEADLINES: Headline[] = [
  {
    name: 'overload',
    label: 'Overload',
    of: overloadOf,
    write: span,
    unit: ({ basis }) => (basis?.[0] === 'overloaded' ? 'above the limit' : (basis?.[0] ?? '')),
  },
  { name: 'cost', label: 'Cost', of: (usage) => usage.pod_seconds, write: podHours, unit: () => 'pod-hours' },
  {
    name: 'changes',
    label: 'Scaling actions',
    of: (usage) => usage.changes,
    write: String,
    unit: ({ flaps }) => (flaps > 0 ? `with ${counted(flaps, 'flap')}` : ''),
  },
]

const LATE: Headline = {
  name: 'late',
  label: 'Late jobs',
  of: (usage) => usage.waits?.late_percent ?? 0,
  write: (value) => `${Number(value.toPrecision(2))}%`,
  unit: ({ waits }) => `wait over ${span(waits?.acceptable_seconds ?? 0)}`,
}

/** The figures of a run. For a queue, the waits replace the overload. */
export const headlines = (isQueue: unknown) => (isQueue ? HEADLINES.with(0, LATE) : HEADLINES)

/** A figure as text. Without a load, overload is not known. */
export function figure({ name, of, write }: Headline, usage: Usage): string {
  if (name === 'late') return usage.wait_words?.[1] ?? 'unknown'
  return name === 'overload' && usage.basis === null ? 'unknown' : write(of(usage))
}

export function Figures() {
  const [figures, other] = [outcome.value?.figures, compared.value?.figures]
  if (!figures) return null
  return (
    <dl class="figures">
      {headlines(isOwn.value && figures.waits).map((one) => {
        const more = other ? one.of(figures) - one.of(other) : 0
        const isEqual = other && figure(one, figures) === figure(one, other)
        return (
          <div key={one.name} data-headline={one.name} title={one.name === 'overload' ? figures.basis?.[1] : undefined}>
            <dt>{one.label}</dt>
            <dd>
              <b>{figure(one, figures)}</b> <span class="unit">{one.unit(figures)}</span>
            </dd>
            {other && (
              <dd class={`delta ${isEqual ? '' : more > 0 ? 'worse' : 'better'}`}>
                {isEqual
                  ? more === 0
                    ? 'unchanged'
                    : 'about the same'
                  : `${more > 0 ? '+' : '−'}${one.write(Math.abs(more))}`}
              </dd>
            )}
          </div>
        )
      })}
    </dl>
  )
}
