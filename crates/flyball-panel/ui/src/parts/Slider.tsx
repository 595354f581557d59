// Sliders, each above a small curve of how the run would end with every one of its values.

import { signal } from '@preact/signals'
import { useEffect } from 'preact/hooks'

import { Latest, type Point, type Question } from '../api'
import type { Range } from '../controls'
import { ask } from '../engine'
import {
  answer,
  asked,
  autoscaler,
  busy,
  change,
  keyOf,
  outcome,
  question,
  scene,
  setting,
  shown,
  value,
} from '../state'
import { short } from '../words'
import { Reset } from './Controls'

type Curves = Record<string, { value: number; point: Point | null }[]>

/** The engine compares the sync periods of a shorter run by their means. */
const MEANS_BELOW_SECONDS = 3600

/** The curves, and the request that they belong to. */
const curves = signal<{ of: string; text: string; found: Curves }>({ of: '', text: '', found: {} })

/** Until new curves come, those of other settings stay, but not those of another scenario. */
const curveOf = (name: string) => (curves.value.text === question().text && curves.value.found[keyOf(name)]) || []

interface Wanted {
  run: Question
  autoscaler: number
  sliders: Record<string, number[]>
}

const requests = new Latest<Wanted, typeof curves.value>(
  async (wanted) => {
    const points = await ask<Record<string, (Point | null)[]>>('curves', wanted).catch(() => null)
    const sliders = Object.entries(points ? wanted.sliders : {})
    const found = sliders.map(([name, values]) => [
      name,
      values.map((value, at) => ({ value, point: points?.[name]?.[at] ?? null })),
    ])
    return { of: JSON.stringify(wanted), text: wanted.run.text, found: Object.fromEntries(found) }
  },
  (found) => (curves.value = found),
  () => {},
  () => {},
)

export function written({ unit, times = 1 }: Range, value: number): string {
  return `${short(value * times)}${unit === '%' || unit === '' ? '' : '\u00a0'}${unit}`
}

/** The values for a curve: fewer if a run is long. */
function samples({ min, max, step }: Range, seconds: number): number[] {
  const gaps = seconds <= 7200 ? 20 : seconds <= 2 * 86400 ? 10 : 5
  const at = (index: number) => min + Math.round((((max - min) / gaps) * index) / step) * step
  return Array.from({ length: gaps + 1 }, (_, index) => Number(at(index).toFixed(3)))
}

interface Props {
  all: Range[]
  hasCurves?: boolean
  /** The slider that removes most of the overload. */
  remedy?: Range | null
}

export function Sliders({ all, hasCurves = true, remedy }: Props) {
  const { controls = {}, run } = shown.value ?? {}
  const usable = all.filter(({ name }) => hasCurves && controls[keyOf(name)] && !controls[keyOf(name)]?.idle)
  const sliders = Object.fromEntries(usable.map((of) => [keyOf(of.name), samples(of, run?.seconds ?? 0)]))
  const wanted: Wanted = { run: question(), autoscaler: scene.value.autoscaler, sliders }
  const key = JSON.stringify(wanted)
  const isAskable = usable.length > 0 && !busy.value && asked.value !== null && answer.value?.problems.length === 0
  useEffect(() => {
    // Not while a slider moves: its own curve stays the same, and the chart needs the processor.
    const timer = setTimeout(() => isAskable && curves.peek().of !== key && void requests.ask(wanted), 120)
    return () => clearTimeout(timer)
  }, [key, isAskable])
  // One scale for all, so that the steepest curve belongs to the slider that matters most.
  const points = usable.flatMap(({ name }) => curveOf(name)).flatMap(({ point }) => point ?? [])
  const [costs, overloads] = [points.map((it) => it.pod_seconds), points.map((it) => it.overload_seconds)]
  const scale: Scale = {
    // An overload that no value changes must not fill the whole height.
    overload: Math.max(1, ...overloads, 3 * Math.min(...overloads)),
    cost: [Math.min(...costs) * 0.9, Math.max(...costs)],
  }
  const hasMeans = usable.some(({ name }) => name === 'period') && (run?.seconds ?? 0) < MEANS_BELOW_SECONDS
  return (
    <div class="sliders" data-current={!hasCurves || curves.value.of === key}>
      {all.map((of) => (
        <Slider
          key={of.name}
          of={of}
          scale={usable.includes(of) ? scale : hasCurves ? NO_SCALE : null}
          isRemedy={of === remedy}
        />
      ))}
      {hasCurves && (
        <p class="curve-key">
          Result for each value: <i class="mark overload" /> overload <i class="mark cost" /> cost
          {hasMeans && <span class="means">For the sync period, it is a mean over several timings.</span>}
          {isAskable && curves.value.of !== key && points.length === 0 && <span class="working" />}
        </p>
      )}
    </div>
  )
}

interface Scale {
  overload: number
  cost: [number, number]
}

/** Until a run has been answered. */
const NO_SCALE: Scale = { overload: Infinity, cost: [0, Infinity] }

/** Without a scale, it has no curve. */
function Slider({ of, scale, isRemedy }: { of: Range; scale: Scale | null; isRemedy: boolean }) {
  const { idle, problem } = setting(of.name) ?? {}
  // A start-up that comes from probes, or has stages, is no number in the scenario.
  const derived = of.name === 'startup' ? autoscaler.value?.budget?.startup_seconds : null
  const now = value(of.name) ?? derived
  const isHalf = of.name === 'tolerance' && setting('upTolerance')?.is_set
  const text = typeof now === 'number' && !idle ? written(of, now) : '–'
  return (
    <div class="slider">
      <label for={of.name}>
        {of.label} {isRemedy && <span class="badge">Try this first</span>}
      </label>
      <Reset of={of} />
      <output for={of.name} aria-live="off">
        {text}
      </output>
      <small id={`${of.name}-why`} class={problem ? 'refused' : 'why'}>
        {problem ?? idle ?? (isHalf ? 'Only for scaling down: behavior sets the other one' : of.why)}
      </small>
      <input
        id={of.name}
        type="range"
        disabled={idle !== undefined}
        min={of.min}
        max={of.max}
        step={of.step}
        value={typeof now === 'number' ? now : of.min}
        aria-valuetext={text}
        aria-describedby={`${of.name}-why`}
        onInput={(event) => change(of.name, event.currentTarget.valueAsNumber)}
      />
      {!idle && scale && <Curve of={of} now={typeof now === 'number' ? now : null} scale={scale} />}
    </div>
  )
}

const HEIGHT = 30

function Curve({
  of,
  now,
  scale: {
    overload,
    cost: [least, most],
  },
}: {
  of: Range
  now: number | null
  scale: Scale
}) {
  const x = (value: number) => Math.max(0, Math.min(100, ((value - of.min) / (of.max - of.min)) * 100))
  const known = curveOf(of.name).flatMap(({ value, point }) => (point ? { ...point, x: x(value) } : []))
  const line = (height: (point: Point) => number) =>
    known.map((point) => `${point.x.toFixed(1)},${(HEIGHT - 1 - height(point) * (HEIGHT - 2)).toFixed(1)}`).join(' ')
  const overloads = outcome.value?.figures?.basis ? line((point) => point.overload_seconds / overload) : ''
  return (
    <svg class="curve" viewBox={`0 0 100 ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      {overloads && <polygon points={`${known[0]?.x},${HEIGHT} ${overloads} ${known.at(-1)?.x},${HEIGHT}`} />}
      <polyline class="overload" points={overloads} />
      <polyline class="cost" points={line((point) => (point.pod_seconds - least) / (most - least || 1))} />
      {now !== null && known.length > 0 && <line x1={x(now)} x2={x(now)} y1={0} y2={HEIGHT} />}
    </svg>
  )
}
