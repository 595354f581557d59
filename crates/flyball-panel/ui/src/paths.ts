// The outlines of lines and areas in a chart. A value that is not known leaves a gap.

import type { ScaleLinear } from 'd3-scale'
import { area, curveStepAfter, line } from 'd3-shape'

export type Scale = ScaleLinear<number, number>

export interface Frame {
  x: Scale
  y: Scale
}

type Series = (number | null)[]

/** The entry that applies at a second. */
export function entryAt<E extends { at: number }>(entries: E[], second: number): E | undefined {
  return entries.findLast((entry) => entry.at <= second)
}

/** The entry that is nearest to a second. */
export function nearest<E extends { at: number }>(entries: E[], second: number): E | undefined {
  const next = entries.findIndex((entry) => entry.at >= second)
  const [before, after] = next < 0 ? [entries.at(-1)] : [entries[next - 1], entries[next]]
  return before && after && after.at - second <= second - before.at ? after : (before ?? after)
}

/** Values for `step` seconds each. */
export function curve({ x, y }: Frame, values: Series, step: number): string {
  const path = line<number | null>(
    (_, index) => x(index * step),
    (value) => y(value ?? 0),
  )
  return path.defined((value) => value !== null).digits(1)(values) ?? ''
}

/** The area between a level and the values above it. Where no pod is ready, it is `unknown` high. */
export function above({ x, y }: Frame, values: Series, step: number, low: number, unknown: number): string {
  const path = area<number | null>(
    (_, index) => x(index * step),
    y(low),
    (value) => y(Math.max(low, value ?? unknown)),
  )
  return path.digits(1)(values) ?? ''
}

/** The area between two levels, each of which applies until the next entry. */
export function levels<E extends { at: number }>(
  { x, y }: Frame,
  entries: E[],
  end: number,
  [low, high]: [(entry: E) => number, (entry: E) => number],
): string {
  const path = area<E>(
    (entry) => x(entry.at),
    (entry) => y(low(entry)),
    (entry) => y(high(entry)),
  )
  return path.curve(curveStepAfter).digits(1)(until(entries, end)) ?? ''
}

/** A level that applies until the next entry, as a line. */
export function level<E extends { at: number }>(
  { x, y }: Frame,
  entries: E[],
  end: number,
  height: (entry: E) => number,
): string {
  const path = line<E>(
    (entry) => x(entry.at),
    (entry) => y(height(entry)),
  )
  return path.curve(curveStepAfter).digits(1)(until(entries, end)) ?? ''
}

function until<E extends { at: number }>(entries: E[], end: number): E[] {
  const last = entries.at(-1)
  return last ? [...entries, { ...last, at: end }] : []
}

/** Circles as one outline, because a week has thousands of them. */
export function circles(centres: [number, number][], radius: number): string {
  const arc = (way: number) => `a${radius},${radius} 0 1 0 ${2 * way * radius},0`
  return centres.map(([x, y]) => `M${(x - radius).toFixed(1)},${y.toFixed(1)}${arc(1)}${arc(-1)}`).join('')
}

/** Squares that stand on a corner, as one outline. */
export function diamonds(centres: [number, number][], radius: number): string {
  const sides = `l${radius},${-radius} ${radius},${radius} ${-radius},${radius}z`
  return centres.map(([x, y]) => `M${(x - radius).toFixed(1)},${y.toFixed(1)}${sides}`).join('')
}

/** The area between two series. */
export function between({ x, y }: Frame, low: Series, high: Series, step: number): string {
  const path = area<number | null>(
    (_, index) => x(index * step),
    (value) => y(value ?? 0),
    (_, index) => y(high[index] ?? 0),
  )
  return path.defined((value) => value !== null).digits(1)(low) ?? ''
}

/** If more seconds than this are shown, the chart has a range instead of each value and each sync. */
export const DETAIL_SECONDS_MAX = 3 * 3600
/** The width of a group of values, in pixels. */
const GROUP = 5

/** The lowest, mean and highest of each group of values. In a short run, each value is a group. */
export function summarize(x: Scale, values: Series, step: number) {
  const [[from = 0, to = 0], [left = 0, right = 0]] = [x.domain(), x.range()]
  if (to - from <= DETAIL_SECONDS_MAX) return { low: values, mean: values, high: values, step }
  const length = Math.ceil((((to - from) / step) * GROUP) / (right - left))
  const groups = Array.from({ length: Math.round((values.length - 1) / length) + 1 }, (_, index) =>
    values
      .slice(Math.max(0, Math.ceil((index - 0.5) * length)), Math.ceil((index + 0.5) * length))
      .filter((value) => value !== null),
  )
  const each = (of: (group: number[]) => number) => groups.map((group) => (group.length > 0 ? of(group) : null))
  return {
    low: each((group) => Math.min(...group)),
    mean: each((group) => group.reduce((sum, value) => sum + value) / group.length),
    high: each((group) => Math.max(...group)),
    step: step * length,
  }
}
