// The main plot of the chart: the load on each pod, with a dot for each sync.

import { signal } from '@preact/signals'
import { scaleLinear } from 'd3-scale'

import type { Autoscaler, Sync } from '../api'
import { DETAIL_SECONDS_MAX, type Frame, above, between, circles, curve, diamonds, summarize } from '../paths'
import { DOTS, dot } from '../reasons'
import { compared, isPhone, other, outcome, shows, step as lessonStep } from '../state'
import { shownTime } from '../shown-time'
import { metricName, percent, signed } from '../words'
import { type Plot, fading, pointed } from './Chart'

/** The cause that is pointed at in the sentence. */
export const stressed = signal<string | null>(null)

/** The distance that two labels need, in pixels. */
const LABEL = 15

/** The kind of a sync's dot. A step of the lesson only colours the reason that it is about. */
export function shownDot(sync: Sync): keyof typeof DOTS {
  const kind = dot(sync)
  return shows('everything') || kind === 'scaled' || kind === lessonStep.value?.cause ? kind : 'calm'
}

/** The syncs that have a dot. Of a long time, these are only those that scaled. */
export function drawnSyncs({ syncs }: Autoscaler): Sync[] {
  const [from, to] = shownTime.value
  if (!shows('syncs')) return []
  return to - from > DETAIL_SECONDS_MAX ? syncs.filter((sync) => sync.from !== sync.to) : syncs
}

export function Load({ x, top, floor, run, scaler }: Plot) {
  const { utilization_percent: series, target_percent: target } = scaler
  const band = shows('tolerance') ? scaler.band_percent : null
  const ceiling = top + 26
  const [[from = 0, to = 0], [left = 0, right = 0]] = [x.domain(), x.range()]
  if (target === null) {
    return (
      <g>
        <text class="unknown" x={(left + right) / 2} y={(top + floor) / 2} text-anchor="middle">
          The load on each pod is not known.
        </text>
        <Dots frame={{ x, y: scaleLinear([0, 1], [floor, ceiling]) }} scaler={scaler} target={0} />
      </g>
    )
  }
  const step = run.step_seconds
  const [before, beforeStep] = [other.value?.utilization_percent ?? [], compared.value?.run.step_seconds ?? step]
  const visible = (values: (number | null)[], each: number) => values.slice(from / each, to / each + 1)
  // A sync may measure another metric, or one that is far off, so it only widens the axis downwards.
  const measured = scaler.syncs.flatMap(({ at, ratio }) =>
    at >= from && at <= to && typeof ratio === 'number' && ratio >= 0 && ratio < 1 ? ratio * target : [],
  )
  const values = [...visible(series, step), ...visible(before, beforeStep), ...measured, target, ...(band ?? [])]
  const known = values.filter((value) => value !== null)
  const capacity = capacityOf()
  // The lesson starts at an empty pod, and always has the line of a full one.
  const [least, most] = shows('everything')
    ? [Math.min(...known) * 0.88, Math.max(...known)]
    : [0, Math.max(...known, 130)]
  // Round limits, so that the axis rarely moves while a slider does.
  const y = scaleLinear([least, most * 1.04], [floor, ceiling]).nice(8)
  const frame = { x, y }
  const summary = summarize(x, series, step)
  const pinned = summarize(x, before, beforeStep)
  const hasCapacity = capacity !== null && y(capacity.percent) >= ceiling && y(capacity.percent) <= floor
  const isApart = (one: number, two: number) => Math.abs(y(one) - y(two)) >= LABEL
  const isNamed = hasCapacity && (!shows('syncs') || Math.abs(y(capacity.percent) - y(target)) >= LABEL - 4)
  const edges = (band ?? []).filter((edge) => isApart(edge, target) && !(isNamed && !isApart(edge, capacity.percent)))
  return (
    <g>
      <text class="title" x={0} y={top + 12}>
        Load on each pod
        <tspan class="note" dx={6}>
          {metricName(scaler.load ?? scaler.metrics?.[0]?.name ?? 'metric')}, in percent of{' '}
          {isOfRequest(scaler) ? 'its request' : 'the target'}
        </tspan>
      </text>
      {y.ticks(4).map((value) => (
        <g key={value} class="axis">
          <line x1={left} x2={right} y1={y(value)} y2={y(value)} />
          <text x={left - 8} y={y(value)} dy="0.32em" text-anchor="end">
            {value >= 10_000 ? `${value / 1000}k` : value}
          </text>
        </g>
      ))}
      {band && <rect class="band" x={left} width={right - left} y={y(band[1])} height={y(band[0]) - y(band[1])} />}
      <g clip-path="url(#inside)">
        {hasCapacity && (
          <line class="capacity" x1={left} x2={right} y1={y(capacity.percent)} y2={y(capacity.percent)} />
        )}
        {shows('syncs') && <line class="target" x1={left} x2={right} y1={y(target)} y2={y(target)} />}
        <g mask={fading()}>
          {summary.step > step && <path class="range" d={between(frame, summary.low, summary.high, summary.step)} />}
          {hasCapacity && !shows('starting') && (
            <path class="over" data-cause="overload" d={above(frame, series, step, capacity.percent, 0)} />
          )}
          <Causes frame={frame} outline={summary} step={step} target={target} />
          <path class="pinned" d={curve(frame, pinned.mean, pinned.step)} />
          <path class="use" d={curve(frame, summary.mean, summary.step)} />
        </g>
      </g>
      {!isPhone.value && (
        <g transform={`translate(${right + 10} 4)`}>
          {shows('syncs') && (
            <text class="label target" y={y(target)}>
              target {percent(target)}
            </text>
          )}
          {edges.map((edge) => (
            <text key={edge} class="label edge" y={y(edge)}>
              {percent(edge)}
            </text>
          ))}
          {isNamed && (
            <text class="label capacity" y={y(capacity.percent)}>
              {capacity.name}
            </text>
          )}
        </g>
      )}
      <Dots frame={frame} scaler={scaler} target={target} />
    </g>
  )
}

const isOfRequest = (scaler: Autoscaler) =>
  scaler.target_percent !== 100 || !scaler.syncs.some((sync) => sync.compared?.milli)

/** The line above which the load counts as overload, if it is one of the metric in the chart. */
export function capacityOf(): { percent: number; name: string } | null {
  const { line_percent: percent, figures } = outcome.value ?? {}
  const name = { request: 'request', limit: 'limit', 'near-limit': 'near limit' }[figures?.line?.basis ?? '']
  return percent && name ? { percent, name } : null
}

/** The overload in the colours of its causes. The steps of the lesson are about the load above the target. */
function Causes({
  frame,
  outline: { high, step: each },
  step,
  target,
}: {
  frame: Frame
  outline: { high: (number | null)[]; step: number }
  step: number
  target: number
}) {
  const { x, y } = frame
  const isOverload = shows('everything')
  const causes = isOverload ? outcome.value?.overload_causes : outcome.value?.causes
  const line = (isOverload && outcome.value?.line_percent) || target
  const outline = above(frame, high, each, line, causes && each === step ? (y.domain()[1] ?? line) : line)
  if (!causes) return <path class="over faint" data-cause="calm" d={outline} />
  const first = stressed.value
  const parts = causes.parts.filter(([cause]) => isOverload || cause === lessonStep.value?.cause)
  const column = ([from, to]: [number, number, string], index: number) => {
    // A value stands for the time up to it, so a sync is the edge between two causes.
    const [left, right] = [x(from - step), x(causes.spans[index + 1]?.[0] === to ? to - step : to)]
    return `M${left.toFixed(1)},0H${right.toFixed(1)}V${y(line)}H${left.toFixed(1)}z`
  }
  const columns = (cause: string) =>
    causes.spans.map((span, index) => (span[2] === cause ? column(span, index) : '')).join('')
  return (
    <g clip-path="url(#above)">
      <clipPath id="above">
        <path d={outline} />
      </clipPath>
      {parts.map(([cause]) => (
        <path
          key={cause}
          class={first && first !== cause ? 'over faint' : 'over'}
          data-cause={cause}
          d={columns(cause)}
        />
      ))}
    </g>
  )
}

/** Each sync at the height that it has measured. Without a value, it is on the floor. */
function Dots({ frame: { x, y }, scaler, target }: { frame: Frame; scaler: Autoscaler; target: number }) {
  const [[from = 0, to = 0], [left = 0, right = 0], [floor = 0, ceiling = 0]] = [x.domain(), x.range(), y.range()]
  const syncs = drawnSyncs(scaler).filter(({ at }) => at >= from && at <= to)
  const place = (sync: Sync): [number, number] => [
    x(sync.at),
    Math.max(ceiling, Math.min(floor, y(Number(sync.ratio) * target) || floor)),
  ]
  const radius = Math.max(
    syncs.length > 400 ? 1.3 : 2,
    Math.min(to - from > DETAIL_SECONDS_MAX ? 2 : 4.5, (right - left) / syncs.length / 2.3),
  )
  const changes = syncs.filter((sync) => sync.from !== sync.to)
  const labelled = changes.filter((sync, index) => index === 0 || x(sync.at) - x(changes[index - 1]?.at ?? 0) > 16)
  return (
    <g class={radius < 3 ? 'dots dense' : 'dots'} mask={fading()}>
      {Object.keys(DOTS)
        .reverse()
        .map((kind) => {
          const own = syncs.filter((sync) => shownDot(sync) === kind).map(place)
          return (
            <path
              key={kind}
              data-cause={kind}
              d={kind === 'scaled' ? diamonds(own, radius * 1.6) : circles(own, radius)}
            />
          )
        })}
      {radius >= 4 &&
        labelled.map((sync) => (
          <text
            key={sync.at}
            class="change"
            x={place(sync)[0] - 8}
            y={place(sync)[1] + (sync.to > sync.from ? -13 : 22)}
            text-anchor="middle"
          >
            {signed(sync.to - sync.from)}
          </text>
        ))}
      <Ring scaler={scaler} from={from} to={to} place={place} />
    </g>
  )
}

/** A part of its own, so that the pointer does not draw the whole chart again. */
function Ring({
  scaler,
  from,
  to,
  place,
}: {
  scaler: Autoscaler
  from: number
  to: number
  place: (sync: Sync) => [number, number]
}) {
  const sync = pointed(scaler)
  if (!sync || sync.at < from || sync.at > to) return null
  const [x, y] = place(sync)
  return <circle class="ring" data-cause={shownDot(sync)} cx={x} cy={y} r={10} />
}
