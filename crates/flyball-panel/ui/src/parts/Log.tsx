// A line for each sync. An opened line has the steps of its decision.

import { computed, signal, useSignal, useSignalEffect } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'

import { type Alike, type Autoscaler, type Explained, type Sync } from '../api'
import { ask, reconnections } from '../engine'
import { autoscaler, cursor, difference, isLive, move, other, question, scene, shown } from '../state'
import { explain } from '../live'
import { clock, cores, duration, hold, measured, short } from '../words'
import { dot, outcome, stepInWords } from '../reasons'
import { entryAt } from '../paths'

/** Lines that are shown at first. A week has 40,000 syncs. */
const LINES_MAX = 300

/** The highest number of squares for a group of pods. */
const SQUARES_MAX = 24

/** Which syncs are shown: `all`, `changes`, `differences`, or those with one hold. */
const chosenFilter = signal('all')
/** One without a button doesn't apply. */
const filter = computed(() => {
  const id = chosenFilter.value
  if (id === 'differences') return difference.value ? id : 'all'
  return id === 'changes' || autoscaler.value?.syncs.some((sync) => sync.hold === id) ? id : 'all'
})

export function Log() {
  const found = autoscaler.value
  const most = useSignal(LINES_MAX)
  if (!found) return null
  const every = shown.value?.every ?? 1
  const differs = new Set(difference.value?.syncs)
  const wanted = (sync: Sync) =>
    filter.value === 'all' ||
    // A sync that was clicked in a chart is always shown.
    sync.at === scene.value.at ||
    sync.hold === filter.value ||
    (filter.value === 'changes' && sync.from !== sync.to) ||
    (filter.value === 'differences' && differs.has(sync.at))
  // Of a running controller, the latest decision is the first.
  const lines = isLive.value ? found.syncs.filter(wanted).reverse() : found.syncs.filter(wanted)
  const opened = lines.findIndex((sync) => sync.at === scene.value.at)
  const under = cursor.value === null ? undefined : entryAt(found.syncs, cursor.value)?.at
  return (
    <section class="log" aria-labelledby="log-title">
      <h3 id="log-title">Every sync and its reason</h3>
      <Filters scaler={found} />
      {every > 1 && (
        <p class="why">Not all syncs are listed: only those that scaled, and one in {every} of the others.</p>
      )}
      <div class="scroll" tabIndex={0} role="region" aria-label="Syncs">
        <table>
          <thead>
            <tr>
              <th scope="col">Time</th>
              <th scope="col">Replicas</th>
              <th scope="col" class="minor">
                Usage
              </th>
              <th scope="col">Ratio</th>
              <th scope="col" class="minor">
                <abbr title="Pods with metrics, of all pods">Metrics</abbr>
              </th>
              <th scope="col" class="minor">
                <abbr title="The replica count for this ratio, without the tolerance">Desired</abbr>
              </th>
              <th scope="col">Result</th>
            </tr>
          </thead>
          <tbody>
            {lines.slice(0, Math.max(most.value, opened + 1)).map((sync) => (
              <Line key={sync.at} sync={sync} isUnder={sync.at === under} differs={differs.has(sync.at)} />
            ))}
          </tbody>
        </table>
        {lines.length > most.value && (
          <button type="button" class="link" onClick={() => (most.value += LINES_MAX)}>
            Show more lines
          </button>
        )}
      </div>
    </section>
  )
}

function Filters({ scaler }: { scaler: Autoscaler }) {
  const holds = scaler.syncs.flatMap((sync) => sync.hold ?? [])
  const differences = difference.value?.syncs.length
  const kinds: [string, string, number, string][] = [
    ['all', 'all', scaler.syncs.length, ''],
    ['changes', 'scaling actions', scaler.figures['scaling_actions'] ?? 0, 'Syncs that scaled'],
    ...[...new Set(holds)].map((id): [string, string, number, string] => [
      id,
      hold(id).label,
      holds.filter((one) => one === id).length,
      hold(id).why,
    ]),
  ]
  if (differences !== undefined) kinds.push(['differences', 'different from the pinned run', differences, ''])
  return (
    <div class="filters" role="group" aria-label="Which syncs">
      {kinds.map(([id, label, count, why]) => (
        <button
          type="button"
          key={id}
          data-hold={id}
          title={why}
          aria-pressed={filter.value === id}
          onClick={() => (chosenFilter.value = filter.value === id ? 'all' : id)}
        >
          {label} <b>{count}</b>
        </button>
      ))}
    </div>
  )
}

function Line({ sync, isUnder, differs }: { sync: Sync; isUnder: boolean; differs: boolean }) {
  const isOpen = scene.value.at === sync.at
  const row = useRef<HTMLTableRowElement>(null)
  useEffect(() => {
    if (isOpen && row.current) reveal(row.current)
  }, [isOpen])
  const toggle = () => move({ at: isOpen ? null : sync.at })
  const kind = sync.to === sync.from ? '' : 'scaled'
  const theirs = differs ? other.value?.syncs.find((found) => found.at === sync.at) : undefined
  return (
    <>
      <tr
        ref={row}
        class={`${kind} ${isOpen ? 'open' : ''} ${isUnder ? 'under' : ''}`}
        onClick={toggle}
        onPointerEnter={() => (cursor.value = sync.at)}
        onPointerLeave={() => (cursor.value = null)}
      >
        <th scope="row">
          <button
            type="button"
            aria-expanded={isOpen}
            onClick={(event) => {
              event.stopPropagation()
              toggle()
            }}
          >
            {clock(sync.at)}
          </button>
        </th>
        <td>{sync.from === sync.to ? sync.to : `${sync.from} → ${sync.to}`}</td>
        <td class="minor">{measured(sync)}</td>
        <td>
          {sync.ratio === undefined ? '–' : short(sync.ratio)}
          {sync.ratio_refilled !== undefined && <span class="again"> → {short(sync.ratio_refilled)}</span>}
        </td>
        <td class="minor">
          {sync.reporting ?? '–'}/{sync.existing}
        </td>
        <td class="minor">{sync.asked ?? '–'}</td>
        <td class="outcome">
          <i class="dot" data-cause={dot(sync)} />
          {outcome(sync)}
          {theirs && (
            <span class="theirs">
              pinned: {theirs.to}, {outcome(theirs)}
            </span>
          )}
        </td>
      </tr>
      {isOpen && (
        <tr class="steps">
          <td colSpan={7}>
            <Steps sync={sync} />
          </td>
        </tr>
      )}
    </>
  )
}

const COUNTS_AS: Record<string, string> = {
  counted: 'counted',
  unready: 'not ready',
  missing: 'no metrics yet',
}

/** The pods at the time of the decision, as squares. */
function Pods({ groups }: { groups: Alike[] }) {
  if (groups.length === 0) return null
  return (
    <ul class="pods" aria-label="Pods">
      {groups.map((group, index) => (
        <li key={index}>
          <span class="squares" aria-hidden="true">
            {Array.from({ length: Math.min(group.pods, SQUARES_MAX) }, (_, pod) => (
              <i key={pod} class={`mark ${group.counts_as === 'counted' ? 'ready' : 'starting'}`} />
            ))}
          </span>
          <b>{group.pods}</b> {group.stage}, {duration(group.age_seconds)} old:{' '}
          {COUNTS_AS[group.counts_as] ?? group.counts_as}
          {group.usage_milli !== undefined &&
            ` with ${cores(group.usage_milli)} of ${cores(group.request_milli)} requested`}
        </li>
      ))}
    </ul>
  )
}

/** Scrolls the table, but not the page, until a line is visible. */
function reveal(row: HTMLElement) {
  const box = row.closest('.scroll')
  if (!box) return
  const [line, sight] = [row.getBoundingClientRect(), box.getBoundingClientRect()]
  if (line.top < sight.top + 2 * line.height || line.bottom > sight.bottom) {
    box.scrollTop += line.top - sight.top - sight.height / 3
  }
}

function Steps({ sync }: { sync: Sync }) {
  const { at } = sync
  const explained = useSignal<Explained | string>('')
  useSignalEffect(() => {
    void reconnections.value
    const { text, changes } = question()
    const asked = { text, changes, autoscaler: scene.value.autoscaler, at }
    const answered = isLive.value ? explain<Explained>(at) : ask<Explained>('decision', asked)
    answered.then(
      (found) => (explained.value = found),
      (error: Error) => (explained.value = error.message),
    )
  })
  if (typeof explained.value === 'string') return <p>{explained.value || ' '}</p>
  const { line, pods, steps, at_ms: atMs } = explained.value
  return (
    <>
      <p class="line">{line}</p>
      <Pods groups={pods} />
      <ol>
        {steps.map((step, index) => (
          <li key={index}>{stepInWords(step, atMs, sync)}</li>
        ))}
      </ol>
    </>
  )
}
