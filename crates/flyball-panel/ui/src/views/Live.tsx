// The autoscalers of a cluster, those in trouble first, and the decisions of one of them.

import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'

import { IS_STATIC } from '../engine'
import { canWatch, leave, lost, restarted, sight, simulate, wanted, watch } from '../live'
import { Autoscalers } from '../parts/Autoscalers'
import { Copy } from '../parts/Copy'
import { Diagnosis } from '../parts/Diagnosis'
import { Picture } from '../parts/Picture'
import { autoscaler, isPhone } from '../state'
import { capital, wallClock } from '../words'

/** A table is also old without an error, for example after the machine has slept. */
const OLD_AFTER_MS = 60_000

export function Live() {
  return canWatch() ? <Watch /> : <HowTo />
}

function HowTo() {
  const command = (text: string, what: string) => (
    <div class="patch">
      <div class="heading">
        <p>{what}</p>
        <Copy text={text} label="Copy" />
      </div>
      <pre>{text}</pre>
    </div>
  )
  return (
    <div class="welcome">
      <h1>Watch a real cluster</h1>
      <p>
        See all autoscalers of a cluster, those in trouble first, and each decision as it is made.{' '}
        {IS_STATIC
          ? 'A web page can’t reach your cluster, so this needs the CLI.'
          : 'This needs the address that flyball prints, with its token.'}
      </p>
      {command('flyball panel -A', 'For your own cluster. It only reads, and installs nothing.')}
      {command('flyball up', 'For a test cluster on your machine, without containers.')}
      {IS_STATIC && (
        <p>
          <a href="manual/install.html">How to install the CLI</a>
        </p>
      )}
    </div>
  )
}

function Watch() {
  useEffect(() => {
    void watch()
    return leave
  }, [])
  const seen = sight.value
  const row = seen?.rows.find((one) => one.autoscaler === seen.autoscaler)
  return (
    <div class="live" data-old={!!seen?.error || !!lost.value}>
      <div class="fleet">
        <Status />
        {!!seen?.rows.length && <Autoscalers all={seen.rows} />}
      </div>
      <Picture
        lead={<Chosen />}
        side={null}
        headline={seen?.diagnosis?.answer ?? row?.answer}
        action={<TryOthers key={wanted.value} />}
      />
    </div>
  )
}

function Status() {
  const now = useSignal(Date.now())
  useEffect(() => {
    const tick = setInterval(() => (now.value = Date.now()), 1000)
    return () => clearInterval(tick)
  }, [])
  const [seen, loss] = [sight.value, lost.value]
  const period = autoscaler.value?.period_seconds ?? 15
  const isLate = !!seen?.run && now.value - seen.last_ms > (2 * period + 5) * 1000
  const isOld = !!seen?.read_ms && now.value - seen.read_ms > OLD_AFTER_MS
  const isBad = !!loss || !!seen?.error || isOld || isLate

  const said = () => {
    if (loss) return `${seen ? `Connection lost at ${wallClock(loss.at)}` : 'No connection'}: ${loss.why}`
    if (seen?.error && seen.failing_since_ms) return `Not live since ${wallClock(seen.failing_since_ms)}: ${seen.error}`
    if (isOld) return 'The table is old. Reading the cluster again'
    if (!seen?.run)
      return seen?.diagnosis ? 'Live. There is no decision for this autoscaler' : 'Waiting for the first decision'
    return `${isLate ? 'No decision since' : 'Live. Last decision at'} ${wallClock(seen.last_ms)}`
  }
  return (
    <div class="watch">
      <h1>{seen?.is_diagnosed ? seen.headline : seen?.error ? 'The cluster was not read' : 'Reading the cluster'}</h1>
      <p role={isBad ? 'alert' : undefined} class={isBad ? 'pulse bad' : 'pulse'}>
        {said()}
      </p>
      {seen?.cluster && (
        <p class="why source">
          {capital(seen.cluster)}
          {!!seen.read_ms && `, as it was at ${wallClock(seen.read_ms)}`}
        </p>
      )}
      {restarted.value !== null && (
        <p class="why">
          The controller has restarted at {wallClock(restarted.value)}. Its earlier decisions are not shown.
        </p>
      )}
    </div>
  )
}

function Chosen() {
  const seen = sight.value
  if (!seen?.autoscaler) return null

  const { diagnosis } = seen
  return (
    <article class="answer card" aria-label="Facts and next step">
      <h2>{seen.autoscaler}</h2>
      {/* Otherwise the answer is next to this, above the chart. */}
      {diagnosis && (!seen.run || isPhone.value) && <p>{diagnosis.answer}</p>}
      {diagnosis ? (
        <Diagnosis facts={diagnosis.facts} next={diagnosis.next} />
      ) : (
        <p class="why">{seen.is_diagnosed ? 'The cluster has no such autoscaler.' : 'Reading its pods and events.'}</p>
      )}
    </article>
  )
}

function TryOthers() {
  const refusal = useSignal<string | null>(null)
  // Its cause may be gone with the next decision, or when the server is back.
  useEffect(() => void (refusal.value = null), [sight.value?.last_ms, lost.value === null])
  const hasLoad = autoscaler.value?.target_percent !== null
  const ask = () => simulate().catch((error: Error) => (refusal.value = `${capital(error.message)}.`))
  return (
    <>
      <span class={hasLoad ? 'refused' : 'why'} role="status">
        {hasLoad ? refusal.value : 'There is no load to simulate.'}
      </span>
      <button
        type="button"
        class="small primary"
        title="Simulates it with its real manifests, replica count and load. The cluster is not changed."
        disabled={!hasLoad}
        onClick={ask}
      >
        Try other settings
      </button>
    </>
  )
}
