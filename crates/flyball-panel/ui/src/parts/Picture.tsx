// A run as a picture that explains itself: a sentence, the chart, the reason of one sync, and three figures. On a phone, the chart stays in view
// while the controls scroll below it.

import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'

import { takeaway } from '../answers'
import type { Autoscaler, Usage } from '../api'
import { forPage } from '../flags'
import { PodRow } from '../lesson/PodRow'
import { lost } from '../live'
import { type Piece, numbers, otherwise, sentence, summary, verdict, waits } from '../reasons'
import {
  answer,
  autoscaler,
  busy,
  isLive,
  isOwn,
  isPhone,
  move,
  outcome,
  preview,
  result,
  scene,
  showPreview,
  shown,
  shows,
  step,
  trouble,
  workload,
} from '../state'
import { showWholeRun, showsWholeRun } from '../shown-time'
import { capital, clock, metricName } from '../words'
import { Chart, pointed } from './Chart'
import { Figures } from './Figures'
import { Icon } from './Icon'
import { Legend } from './Legend'
import { More } from './More'
import { shownDot, stressed } from './Plots'
import { typeset } from './Prose'

interface Stage {
  /** What comes before everything else on a phone, and before the controls otherwise. */
  lead?: ComponentChildren
  /** The controls. */
  side: ComponentChildren
  /** The sentence for a run without results, such as a live one. */
  headline?: string | undefined
  /** The load that was assumed, as the start of the headline. */
  premise?: string | undefined
  /** In place of the button that pins a run. */
  action?: ComponentChildren
  /** Whether the controls need the whole screen of a phone, so that the chart scrolls away. */
  isSideLarge?: boolean
  /** What comes below the picture. */
  children?: ComponentChildren
}

export function Picture({ lead, side, headline, premise, action = <Pin />, isSideLarge, children }: Stage) {
  const [run, scaler, load] = [shown.value?.run, autoscaler.value, workload.value]
  const isStale = isLive.value ? lost.value !== null : !!answer.value?.problems.length || trouble.value !== null
  const tone = isStale ? 'stale' : ''
  const top = scaler && (
    <Sentence
      key={`${scene.value.preset} ${scene.value.step} ${scaler.name}`}
      scaler={scaler}
      headline={headline}
      premise={premise}
      action={action}
    />
  )
  const isWhole = shows('everything')
  const chart = run && scaler && load && (
    <>
      {!isWhole && <PodRow run={run} scaler={scaler} load={load} />}
      <Chart run={run} scaler={scaler} load={load} />
      <Legend scaler={scaler} />
    </>
  )
  const controls = (
    <section class="side" aria-label="Controls">
      {!isPhone.value && lead}
      {side}
    </section>
  )
  if (isPhone.value) {
    return (
      <div class="stage">
        {lead}
        <Stale />
        {top}
        <div class={step.value || isSideLarge ? '' : 'held'}>
          <div class={`sticky ${tone}`}>
            {chart}
            {/* The reason takes the place of the figures, so that it covers no control. */}
            {isWhole && !(scaler && pointed(scaler)) && <Figures />}
            {scaler && <Moment scaler={scaler} />}
          </div>
          {controls}
        </div>
        {shows('syncs') && <More />}
        {children}
      </div>
    )
  }
  return (
    <div class="stage">
      {controls}
      <div class="sights">
        <Stale />
        {!scaler && busy.value && <p class="loading working">Simulating</p>}
        {scaler && (
          <section class={`picture card ${tone}`} aria-label="The run">
            {top}
            {chart}
            <Moment scaler={scaler} />
            {isWhole && <Figures />}
          </section>
        )}
        {shows('syncs') && <More />}
        {children}
      </div>
    </div>
  )
}

/** Says that the chart does not show what is set, and why. */
function Stale() {
  const problem = answer.value?.problems[0]
  const isEmpty = answer.value?.run?.autoscalers.length === 0
  const where = problem?.line ? ` in line ${problem.line}` : ''
  const why = isEmpty
    ? 'The scenario has no autoscaler'
    : problem && `The scenario has a problem${where}: ${problem.message}`
  const said = isLive.value ? null : (trouble.value ?? why)
  return (
    <div role="alert">
      {said && (
        <p class="notice">
          {typeset(capital(forPage(said)))}.{autoscaler.value && ' The chart shows the last valid run.'}
        </p>
      )}
    </div>
  )
}

/** If the autoscaler has several metrics, the words for the overload name the one that it is of. */
function withMetric(usage: Usage | null | undefined, { metrics = [] }: Autoscaler): Usage | null | undefined {
  if (!usage?.basis || !usage.line || metrics.length < 2) return usage
  return { ...usage, basis: [`${usage.basis[0]} on ${metricName(usage.line.metric)}`, usage.basis[1]] }
}

function Sentence({ scaler, headline, premise, action }: { scaler: Autoscaler } & Omit<Stage, 'side'>) {
  const causes = scaler.target_percent === null ? undefined : outcome.value?.overload_causes
  const figures =
    !step.value?.headline && (isOwn.value || causes) ? withMetric(outcome.value?.figures, scaler) : undefined
  const backlog = isOwn.value && outcome.value?.backlog
  const said = takeaway()
  const isOneOfMany = (shown.value?.run?.autoscalers.length ?? 0) > 1
  const subject = isOneOfMany ? `“${scaler.name}”` : isOwn.value ? 'your service' : 'the service'
  const pieces = (): Piece[] => {
    if (step.value?.headline) return result.value ? step.value.headline(result.value) : []
    if (isOwn.value && figures?.wait_words) return waits(figures, subject)
    return figures
      ? summary(figures, premise ? `${premise}, ${subject}` : capital(subject))
      : [{ text: headline ?? scaler.summary ?? '' }]
  }
  const box = useRef<HTMLDivElement>(null)
  // It never gets lower while sliders move, so that what is below does not jump back and forth.
  useLayoutEffect(() => {
    if (box.current && result.value) box.current.style.minHeight = `${box.current.offsetHeight}px`
  })
  return (
    <div class="top" ref={box}>
      <div class="bar">
        {!step.value && <Which scaler={scaler} summary={causes && scaler.summary?.split('; ')[0]} />}
        {!showsWholeRun.value && (
          <button type="button" class="small" onClick={showWholeRun}>
            Whole run
          </button>
        )}
        {action}
      </div>
      <h2 class="sentence">{marked(pieces())}</h2>
      {figures && causes && !(isOwn.value && figures.waits) && (
        <p class="causes">{marked(sentence(causes, figures, scaler))}</p>
      )}
      {said && <p class="takeaway">{said}</p>}
      {backlog && <p class="notice">Don’t compare settings with this load: {forPage(backlog)}.</p>}
    </div>
  )
}

/** Pointing at the time of a cause stresses its area in the chart. */
function marked(pieces: Piece[]) {
  return pieces.map(({ text, cause }) =>
    cause ? (
      <mark
        data-cause={cause}
        onPointerEnter={() => (stressed.value = cause === 'overload' ? null : cause)}
        onPointerLeave={() => (stressed.value = null)}
      >
        {text}
      </mark>
    ) : (
      text
    ),
  )
}

/** The name of the autoscaler, or a choice if there are several. */
function Which({ scaler, summary }: { scaler: Autoscaler; summary: string | undefined }) {
  const found = shown.value?.run?.autoscalers ?? []
  return (
    <p class="which">
      {found.length < 2 ? (
        <b>{scaler.name}</b>
      ) : (
        <select
          aria-label="Autoscaler"
          value={scene.value.autoscaler}
          onChange={(event) => move({ autoscaler: Number(event.currentTarget.value), at: null })}
        >
          {found.map(({ name }, index) => (
            <option key={index} value={index}>
              {name}
            </option>
          ))}
        </select>
      )}
      <span>{summary}</span>
    </p>
  )
}

function Pin() {
  const { other, changes } = scene.value
  if (preview.value) {
    return (
      <button type="button" class="small" onClick={() => showPreview(null)}>
        <Icon name="close" />
        End the preview
      </button>
    )
  }
  return (
    <button type="button" class="small" onClick={() => move({ other: other ? null : { ...changes }, otherText: null })}>
      <Icon name={other ? 'close' : 'pin'} />
      {other ? 'Unpin' : 'Pin to compare'}
    </button>
  )
}

/** The sync that is pointed at: its reason, its numbers, and what would have changed it. */
function Moment({ scaler }: { scaler: Autoscaler }) {
  const sync = pointed(scaler) ?? (isLive.value && !isPhone.value ? scaler.syncs.at(-1) : undefined)
  if ((!sync && isPhone.value) || !shows('syncs')) return null
  if (!sync) {
    return (
      <p class="moment hint">
        Point at the chart, or use the arrow keys in it, to see why a sync did or did not scale. Drag to zoom.
      </p>
    )
  }
  const changes = outcome.value?.otherwise ?? scaler.otherwise
  const change = shows('everything') && changes?.[scaler.syncs.indexOf(sync)]
  return (
    <div class="moment" data-cause={shownDot(sync)}>
      <p>
        <time>{clock(sync.at)}</time> <b>{verdict(sync)}.</b>
      </p>
      <p>{numbers(sync, shows('metrics'))}</p>
      {change && <p class="otherwise">{otherwise(change, sync)}</p>}
      {isPhone.value && !step.value && (
        <button type="button" class="icon" aria-label="Close the reason" onClick={() => move({ at: null })}>
          <Icon name="close" />
        </button>
      )}
    </div>
  )
}
