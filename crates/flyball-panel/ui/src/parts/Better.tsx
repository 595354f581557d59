// Better settings: the advice, what it gains and costs, and the patch for the user's manifest.

import type { ComponentChildren } from 'preact'

import type { Candidate, Found, Usage } from '../api'
import { forPage } from '../flags'
import { found, isOutdated, isSearching, load, loaded, progress, refusal, search, stop } from '../search'
import { answer, autoscaler } from '../state'
import { capital, podHours } from '../words'
import { keep, work } from '../work'
import { Copy } from './Copy'
import { figure, headlines } from './Figures'

const columns = () => headlines(found.value?.today.figures.waits)

export function Better() {
  if (!autoscaler.value) return null
  const result = isSearching.value ? undefined : found.value
  const hasProblems = !!answer.value?.problems.length
  const status = () => {
    if (isSearching.value)
      return `Trying settings on this load: ${progress.value}% done. You can go on using the web UI.`
    if (hasProblems) return 'A search needs a scenario without problems.'
    if (refusal.value) return `${capital(forPage(refusal.value))}.`
    if (isOutdated.value) return 'The settings have changed since the last search.'
    if (!result) return 'Tries other bounds, targets, windows and requests on this load, as flyball tune does.'
    return `${result.verdict.tried} settings were tried.`
  }
  return (
    <section class="better card" aria-labelledby="better-title">
      <div class="heading">
        <div>
          <h2 id="better-title">Better settings for {autoscaler.value.name}</h2>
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
      <Prices />
      {result?.is_from_link && (
        <p class="notice mild">
          This scenario is from a link, which has only a part of the manifests. So it gets no new requests and no lower
          minimum, and the patch doesn’t know who owns the autoscaler. For the whole advice, drop the files under “My
          service”.
        </p>
      )}
      {result?.verdict.contradiction && <p class="notice">{forPage(result.verdict.contradiction)}</p>}
      {result && (result.verdict.backlog ? <Backlog result={result} /> : <Result result={result} />)}
    </section>
  )
}

function Prices() {
  const { prices } = work.value
  const field = (index: number, label: string, example: string) => (
    <label>
      {label}
      <input
        type="number"
        min="0"
        step="any"
        placeholder={example}
        value={prices[index]}
        onInput={(event) => keep({ prices: prices.with(index, event.currentTarget.value) as typeof prices })}
      />
    </label>
  )
  return (
    <details class="prices">
      <summary>Prices, for the cost of a month</summary>
      {field(0, 'A core for an hour', '0.03')}
      {field(1, 'A GiB for an hour', '0.004')}
    </details>
  )
}

function Backlog({ result: { sentence, verdict } }: { result: Found }) {
  return (
    <>
      <p class="advice">{capital(forPage(sentence))}.</p>
      {verdict.notes.map((note) => (
        <p key={note}>{forPage(note)}</p>
      ))}
    </>
  )
}

const inWords = (sentences: string[]) => sentences.map(forPage).join(' ').replaceAll('->', '→')

function Result({ result }: { result: Found }) {
  const { verdict, sentence, gains, held_back, today, advised, sized, others, levers, judged } = result
  const { surge, notes, sizes } = verdict
  const hasMoney = today.monthly !== null
  const chosen = loaded.value && loaded.value !== today ? loaded.value : (advised ?? sized)
  return (
    <>
      <p class="advice">{capital(inWords([sentence]))}.</p>
      {gains.map(([change, gain]) => (
        <p key={change}>
          {capital(inWords([change]))}: {gain}.
        </p>
      ))}
      {held_back && <p>{forPage(held_back)}</p>}
      {sized && <p class="sizes">{inWords(sizes?.notes ?? [])}</p>}
      <Table label="Preview in the chart above" hasMoney={hasMoney}>
        <Row name="Today" one={today} />
        {advised && <Row name="Advised" one={advised} />}
        {sized && <Row name="With new sizes" one={sized} />}
      </Table>
      {sizes && <p class="why">{inWords([...sizes.checks, ...result.size_reasons])}</p>}
      {advised && !today.figures.waits && (
        <p class="why">
          The advice was checked on {verdict.judged.on}:{' '}
          {columns()
            .map((one) => `${one.label.toLowerCase()} ${figure(one, judged[1])} instead of ${figure(one, judged[0])}`)
            .join(', ')}
          .
        </p>
      )}
      {surge && (
        <p class="why">
          With today’s settings, if the peak load doubles within a minute, {surge.today.summary}.
          {advised && ` With the advice${sized ? ' and today’s sizes' : ''}, ${surge.advised.summary}.`}
        </p>
      )}
      {others.length > 0 && (
        <details open={!advised && !sized}>
          <summary>Other trade-offs between overload and cost</summary>
          <Table label="Preview in the chart above" hasMoney={hasMoney}>
            {others.map((one, index) => (
              <Row key={index} name={`No. ${index + 1}`} one={one} />
            ))}
          </Table>
        </details>
      )}
      {chosen && (Object.keys(chosen.fields).length > 0 || !chosen.workload_patch) && (
        <Patch text={chosen.patch} of="autoscaler" />
      )}
      {chosen?.workload_patch && <Patch text={chosen.workload_patch} of="workload" />}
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
          {capital(forPage(note))}
        </p>
      ))}
    </>
  )
}

/** If a patch would do harm, the text has only comments, which say what to set by hand. */
function Patch({ text, of }: { text: string; of: 'autoscaler' | 'workload' }) {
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
          Merge this into your {of}, or give it to{' '}
          <code>kubectl patch {of === 'autoscaler' && '--type merge '}--patch-file</code>.
          {of === 'workload' && ' It replaces the pods. Change the autoscaler first.'}
        </p>
        <Copy text={text} label="Copy the patch" />
      </div>
      <pre>{text}</pre>
    </div>
  )
}

function Table({ label, hasMoney, children }: { label: string; hasMoney?: boolean; children: ComponentChildren }) {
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
          {hasMoney && <th scope="col">A month</th>}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  )
}

const money = (amount: number) => amount.toLocaleString('en', { maximumFractionDigits: amount < 100 ? 2 : 0 })

function Row({ name, one }: { name: string; one: Candidate }) {
  const sizes = found.value?.verdict.sizes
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
          {[...fields, ...(one.workload_patch ? ['pods of another size'] : [])].join(', ')}
          {one.drawback && ` (${one.drawback})`}
        </small>
      </th>
      <Cells usage={one.figures} costsLike={one.workload_patch ? sizes?.after.weighted_pod_hours : undefined} />
      {one.monthly !== null && <td>{money(one.monthly)}</td>}
    </tr>
  )
}

/** Pods of another size cost like so many hours of today's pods. */
function Cells({ usage, costsLike }: { usage: Usage; costsLike?: number | undefined }) {
  return (
    <>
      {columns().map((one) => (
        <td key={one.name}>
          <span>{figure(one, usage)}</span>
          {one.name === 'late' && usage.waits && <small class="why">{one.unit(usage)}</small>}
          {one.name === 'cost' && costsLike !== undefined && (
            <small class="why">cost like {podHours(costsLike * 3600)} of today’s</small>
          )}
          {/* The percentages of the advice compare this amount, and not the time. */}
          {one.name === 'overload' && usage.overload_seconds > 0 && (
            <small class="why">{Number(usage.overload_percent.toPrecision(3))}% of the load</small>
          )}
        </td>
      ))}
    </>
  )
}
