// The search for better settings. It can be stopped, and its result only stands while the settings are those that it had.

import { computed, signal } from '@preact/signals'

import type { Candidate, Searched } from './api'
import { ask, reconnections } from './engine'
import { fileChanges, given } from './service'
import { hosting, ofFiles, ownQuestion, ownScene, preview, question, showPreview, view } from './state'
import { serverToken } from './token'
import { work } from './work'

const running = signal<AbortController | null>(null)
export const isSearching = computed(() => running.value !== null)
/** How many percent of the search are done. */
export const progress = signal(0)
/** The result or why there is none, and what it was asked. */
const result = signal<{ of: string; searched: Searched } | null>(null)
reconnections.subscribe(() => result.peek()?.searched.problem && (result.value = null))

/** Null unless the user has given one. An empty price is 0. */
const prices = computed(() =>
  work.value.prices.some((one) => Number(one) > 0)
    ? work.value.prices.map((one) => Math.max(0, Number(one) || 0))
    : null,
)
/** A manifest that no simulation reads can change the advice, too. */
const inputs = computed(() => `${ownQuestion.value} ${prices.value} ${fileChanges.value}`)

export const isOutdated = computed(() => !!result.value && result.value.of !== inputs.value)
const searched = computed(() => (isOutdated.value ? undefined : result.value?.searched))
export const found = computed(() => searched.value?.found)
export const refusal = computed(() => searched.value?.problem)

/** The setting that is shown. */
export const loaded = computed(() => {
  if (!found.value) return undefined
  const { today, advised, sized, others } = found.value
  return [advised, sized, ...others].find((one) => one?.changes === preview.value) ?? today
})

/** Searches from the user's own settings, also during a preview. */
export async function search(): Promise<void> {
  const own = (running.value = new AbortController())
  const of = inputs.value
  showPreview(null)
  progress.value = 0

  const asked = {
    run: question({ ...ownScene.value, other: null, otherText: null }),
    autoscaler: ownScene.value.autoscaler,
    service: view.value === 'service' && ofFiles.value ? given.value : null,
    isOfCommand: hosting.value.own !== null && ownScene.value.preset === hosting.value.own,
    prices: prices.value,
  }
  const answered = ask<Searched>('better', asked, {
    token: serverToken(),
    signal: own.signal,
    progress: (done) => (progress.value = done),
  })
  const searched = await answered.catch((error: Error): Searched => ({ problem: error.message }))
  if (own.signal.aborted) return
  result.value = { of, searched }
  running.value = null
}

export function stop(): void {
  running.value?.abort()
  running.value = null
}

/** Shows a setting next to today's. */
export function load(one: Candidate): void {
  showPreview(one === found.value?.today ? null : one.changes)
}
