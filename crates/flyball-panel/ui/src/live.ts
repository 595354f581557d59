// The decisions of a running controller, and the state of the connection.

import { batch, signal } from '@preact/signals'

import type { Fact, NextStep, Run } from './api'
import { IS_STATIC, ask, send } from './engine'
import { NOTHING, move, receive, scene, shown } from './state'
import { origin } from './words'

export interface Row {
  /** `namespace/name`. */
  autoscaler: string
  state: string
  label: string
  /** The risk, or else the answer of `flyball explain`. */
  answer: string
  /** The same in a few words; empty if there is no finding. */
  finding: string
  replicas: string
  metrics: string
  /** If `flyball explain -A` only counts it: what follows the number of such autoscalers. */
  counted?: string
}

interface Sight {
  count: number
  began_ms: number
  /** Those in trouble first. */
  rows: Row[]
  /** How many of them each group has. */
  headline: string
  /** Whether the rows come from the diagnosis, and not only from decisions. */
  is_diagnosed: boolean
  /** The context and the address. */
  cluster?: string
  /** When the rows were made. */
  read_ms?: number | null
  /** Since when the cluster can't be read, and why. */
  failing_since_ms?: number | null
  error?: string | null
  diagnosis: { answer: string; facts: Fact[]; next: NextStep[] } | null
  autoscaler: string | null
  run: Run | null
  origin_ms: number
  last_ms: number
}

/** The key of the token in the session storage. The token must not stay in the address, because people share it. */
const KEPT = 'flyball-live'
/** The least time between two requests. A large cluster has a new decision at any time. */
const PAUSE_MS = 500

export const sight = signal<Sight | null>(null)
/** When the connection was lost, and why. */
export const lost = signal<{ at: number; why: string } | null>(null)
/** When the controller has restarted, if it has. */
export const restarted = signal<number | null>(null)
/** The autoscaler to show. */
export const wanted = signal<string | null>(null)

const kept = signal(IS_STATIC ? null : sessionStorage.getItem(KEPT))
const token = () => kept.value

function keep(text: string): void {
  sessionStorage.setItem(KEPT, text)
  kept.value = text
}

// A link has no token, so a new tab asks the open ones for it. Only pages of this origin hear that.
if (!IS_STATIC) {
  const tabs = new BroadcastChannel(KEPT)
  tabs.onmessage = ({ data }: MessageEvent<string | null>) => {
    if (data === null && canWatch()) tabs.postMessage(token())
    if (data !== null && !canWatch()) keep(data)
  }
  tabs.postMessage(null)
}

/** The link to an autoscaler, or to the view. */
export function addressOf(autoscaler: string | null): string {
  return autoscaler === null ? '#live' : `#live/${autoscaler}`
}

export function canWatch(): boolean {
  return token() !== null
}

/** Stores the token of an address, and returns the address without it. */
export function keepToken(hash: string): string {
  if (!hash.startsWith('#live=')) return hash
  if (!IS_STATIC) keep(hash.slice('#live='.length))
  history.replaceState(null, '', '#live')
  return '#live'
}

let watching: AbortController | undefined

/** Shows the decisions of the wanted autoscaler from now on. It does not wait for the request before. */
export async function watch(): Promise<void> {
  watching?.abort()
  const { signal } = (watching = new AbortController())
  for (let after = 0; !signal.aborted;) {
    const whose = wanted.value === null ? '' : `&autoscaler=${encodeURIComponent(wanted.value)}`
    try {
      const seen = await ask<Sight>(`live?after=${after}${whose}`, undefined, { token: token(), signal })
      if (!signal.aborted) show(seen)
      after = seen.count
    } catch (error) {
      if (!signal.aborted) lost.value = { at: lost.value?.at ?? Date.now(), why: (error as Error).message }
    }
    await new Promise((again) => setTimeout(again, PAUSE_MS))
  }
}

export function leave(): void {
  watching?.abort()
  origin.value = lost.value = null
}

export function choose(autoscaler: string): void {
  wanted.value = autoscaler
  history.replaceState(null, '', addressOf(autoscaler))
  move({ at: null, zoom: null })
  if (canWatch()) void watch()
}

/** Makes a scenario from the shown decisions. An error says why that is not possible. */
export async function simulate(): Promise<void> {
  const text = await ofWanted('scenario')
  leave()
  history.pushState(null, '', '#experiment')
  receive(`From Live: ${wanted.value}`, { ...NOTHING, text })
}

/** The steps of the decision at a second of the chart. */
export async function explain<T>(at: number): Promise<T> {
  const instant = (sight.peek()?.origin_ms ?? 0) + at * 1000
  return JSON.parse(await ofWanted('decision', `&at_ms=${instant}`)) as T
}

function ofWanted(route: string, more = ''): Promise<string> {
  return send(`live/${route}?autoscaler=${encodeURIComponent(wanted.value ?? '')}${more}`, undefined, {
    token: token(),
  })
}

function show(seen: Sight): void {
  const before = sight.value
  batch(() => {
    lost.value = null
    // The order of the list changes, and the view must not change with it.
    wanted.value ??= seen.autoscaler
    if (before && before.began_ms !== seen.began_ms) restarted.value = seen.began_ms
    if (seen.run && before?.run && scene.value.at !== null && before.origin_ms !== seen.origin_ms) {
      // The oldest decisions were removed, so second 0 is another time now.
      const at = scene.value.at + Math.round((before.origin_ms - seen.origin_ms) / 1000)
      move({ at: at >= 0 && before.began_ms === seen.began_ms ? at : null })
    }
    sight.value = seen
    origin.value = seen.run && { ms: seen.origin_ms }
    const lists = { assumed: [], targets: [], problems: [], differences: [], outcomes: [] }
    const nothing = { ...lists, text: null, description: null, controls: {}, other: null, every: 1 }
    shown.value = seen.run && { ...nothing, run: seen.run }
  })
}
