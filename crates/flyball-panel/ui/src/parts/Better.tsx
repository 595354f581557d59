// Better settings: the advice, what it gains and costs, and the patch for the user's manifest.

import type { Candidate, Found, Usage } from '../api'
import { found, isOutdated, isSearching, load, loaded, progress, refusal, search, stop } from '../search'
import { answer, autoscaler } from '../state'
import { capital } from '../words'
import { Copy } from './Copy'
import { figure, headlines } from './Figures'

const columns = () => headlines(found.value?.today.figures.waits)

/** A `warning` comes before the advice. */
export function Better({ warning }: { warning?: string | undefined }) {
  if (!autoscaler.value) return null
  const result = isSearching.value ? undefined : found.value
  const hasProblems = !!answer.value?.problems.length
  const status = () => {
    if (isSearching.value)
      return `Trying settings on this load: ${progress.value}% done. You can go on using the web UI.`
    if (hasProblems) return 'A search needs a scenario without problems.'
    if (refusal.value) return `${capital(refusal.value)}.`
    if (isOutdated.value) return 'The settings have changed since the last search.'
    if (!result) return 'Tries other bounds, targets and scale-down windows on this load, as flyball tune does.'
    return `${result.tried} settings were tried.`
  }
  return (
    <section class="better card" aria-labelledby="better-title">
      <div class="heading">
        <div>
          <h2 id="better-title">Better settings</h2>
          <p role="status" class={isSearching.value ? 'why working' : 'why'}>
            {status()}
          </p>
        </div>
        <button
          type="button"
          class={result || isSearching.value ? '' : 'primary'}
          disabled={hasProblems && !isSearching.value}
          onClick={isSearching.value ? stop : search}
        >
          {isSearching.value ? 'Stop' : result ? 'Search again' : 'Find better settings'}
        </button>
      </div>
      {result && warning && <p class="notice">{warning}</p>}
      {result && (result.backlog ? <Backlog result={result} /> : <Result result={result} />)}
    </section>
  )
}

function Backlog({ result: { sentence, notes } }: { result: Found }) {
  return (
    <>
      <p class="advice">{capital(sentence)}.</p>
      {notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </>
  )
}

function Result({ result }: { result: Found }) {
  const { sentence, gains, held_back, surge, notes, today, advised, minimum, others, levers, judged } = result
  const chosen = loaded.value && loaded.value !== today ? loaded.value : (advised ?? minimum?.[0])
  return (
    <>
      <p class="advice">{capital(sentence)}.</p>
      {gains.map(([change, gain]) => (
        <p key={change}>
          {capital(change.replace('->', '→'))}: {gain}.
        </p>
      ))}
      {minimum && <p>{minimum[1].join(' ')}</p>}
      {held_back && <p>{held_back}</p>}
      <Table label="Apply to the chart above">
        <Row name="Today" one={today} />
        {advised && <Row name="Advised" one={advised} />}
        {minimum && <Row name="Lower minimum" one={minimum[0]} />}
      </Table>
      {advised && !today.figures.waits && (
        <p class="why">
          Checked on {judged[0]}:{' '}
          {columns()
            .map((one) => `${one.label.toLowerCase()} ${figure(one, judged[2])} instead of ${figure(one, judged[1])}`)
            .join(', ')}
          .
        </p>
      )}
      {surge && (
        <p class="why">
          If the peak load doubles within a minute, {surge.today.summary}.
          {advised && ` With the advice, ${surge.advised.summary}.`}
        </p>
      )}
      {others.length > 0 && (
        <details open={!advised && !minimum}>
          <summary>Other trade-offs between overload and cost</summary>
          <Table label="Apply to the chart above">
            {others.map((one, index) => (
              <Row key={index} name={`No. ${index + 1}`} one={one} />
            ))}
          </Table>
        </details>
      )}
      {chosen && <Patch text={chosen.patch} />}
      {levers.length > 0 && (
        <Table label="Beyond the autoscaler’s settings">
          {levers.map(([what, usage]) => (
            <tr key={what}>
              <th scope="row">{capital(what)}</th>
              <Cells usage={usage} />
            </tr>
          ))}
        </Table>
      )}
      {result.levers_note && <p class="why">In this table, {result.levers_note}.</p>}
      {notes.map((note) => (
        <p key={note} class="why">
          {capital(note)}
        </p>
      ))}
    </>
  )
}

/** If a patch would do harm, the text has only comments, which say what to set by hand. */
function Patch({ text }: { text: string }) {
  if (text.startsWith('#')) {
    return (
      <div class="patch">
        <pre>{text}</pre>
      </div>
    )
  }

  return (
    <div class="patch">
      <div class="heading">
        <p class="why">
          Merge this into your manifest, or give it to <code>kubectl patch --type merge --patch-file</code>.
        </p>
        <Copy text={text} label="Copy the patch" />
      </div>
      <pre>{text}</pre>
    </div>
  )
}

function Table({ label, children }: { label: string; children: preact.ComponentChildren }) {
  return (
    <table class="settings">
      <thead>
        <tr>
          <th scope="col">{label}</th>
          {columns().map(({ name, label }) => (
            <th key={name} scope="col">
              {name === 'cost' ? 'Pod-hours' : label}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  )
}

function Row({ name, one }: { name: string; one: Candidate }) {
  const fields = Object.entries(one.fields).map(([field, value]) => {
    const brief = field.replace(/^spec\.(behavior\.|metrics.*\.)?/, '')
    return typeof value === 'object' ? brief : `${brief} ${value}`
  })
  return (
    <tr class={one === loaded.value ? 'under' : ''}>
      <th scope="row">
        <label>
          <input type="radio" name="better" checked={one === loaded.value} onChange={() => load(one)} /> {name}
        </label>
        <small class="why">
          {fields.join(', ')}
          {one.drawback && ` (${one.drawback})`}
        </small>
      </th>
      <Cells usage={one.figures} />
    </tr>
  )
}

function Cells({ usage }: { usage: Usage }) {
  return (
    <>
      {columns().map((one) => (
        <td key={one.name}>
          <span>{figure(one, usage)}</span>
          {one.name === 'late' && usage.waits && <small class="why">{one.unit(usage)}</small>}
          {/* The percentages of the advice compare this amount, and not the time. */}
          {one.name === 'overload' && usage.overload_seconds > 0 && (
            <small class="why">{Number(usage.overload_percent.toPrecision(3))}% of the load</small>
          )}
        </td>
      ))}
    </>
  )
}
