// The search for better settings. It can be stopped, and its result only stands while the settings are those that it had.

import { computed, signal } from '@preact/signals'

import type { Candidate, Searched } from './api'
import { ask, reconnections } from './engine'
import { ownQuestion, ownScene, preview, question, showPreview } from './state'

const running = signal<AbortController | null>(null)
export const isSearching = computed(() => running.value !== null)
/** How many percent of the search are done. */
export const progress = signal(0)
/** The result or why there is none, and what it was asked. */
const result = signal<{ of: string; searched: Searched } | null>(null)
reconnections.subscribe(() => result.peek()?.searched.problem && (result.value = null))

export const isOutdated = computed(() => !!result.value && result.value.of !== ownQuestion.value)
const searched = computed(() => (isOutdated.value ? undefined : result.value?.searched))
export const found = computed(() => searched.value?.found)
export const refusal = computed(() => searched.value?.problem)

/** The setting that is shown. */
export const loaded = computed(() => {
  if (!found.value) return undefined
  const { today, advised, minimum, others } = found.value
  return [advised, minimum?.[0], ...others].find((one) => one?.changes === preview.value) ?? today
})

/** Searches from the user's own settings, also during a preview. */
export async function search(): Promise<void> {
  const own = (running.value = new AbortController())
  const of = ownQuestion.value
  showPreview(null)
  progress.value = 0

  const asked = question({ ...ownScene.value, other: null, otherText: null })
  const answered = ask<Searched>('better', asked, { signal: own.signal, progress: (done) => (progress.value = done) })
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
