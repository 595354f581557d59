// The user's work, as one value. Only the user changes it, and the browser keeps it for this tab. Addresses and links are derived from it.

import { signal } from '@preact/signals'

import type { Given } from './api'
import type { Scene } from './scene'
import type { View } from './state'

export interface Work {
  /** The scenes that the user has changed, by their names in each view: steps of the lesson, or entries of the menu. */
  scenes: Partial<Record<View, Record<string, Scene>>>
  /** The name of the scene that each view shows. */
  opened: Partial<Record<View, string>>
  /** What the editor can undo, for each scene of “Experiment”. */
  edits: Record<string, unknown>
  /** Whether “Experiment” shows the text, and not the controls. */
  isText: boolean
  /** The files of “My service”. */
  service: Given
  /** A text that has not been added to them yet. */
  unadded: string
  /** What a core and a GiB cost for an hour, as typed. */
  prices: [string, string]
  /** What kubectl printed. */
  pasted: string
}

const NONE: Work = {
  scenes: {},
  opened: {},
  edits: {},
  isText: false,
  service: { files: [] },
  unadded: '',
  prices: ['', ''],
  pasted: '',
}

/** Each part has its own entry, so that a slider doesn't write the files again, and large files don't take the rest with them. */
const keyOf = (part: string) => `flyball-${part}`

export function stored(part: string): unknown {
  try {
    return JSON.parse(sessionStorage.getItem(keyOf(part)) ?? 'null')
  } catch {
    return null
  }
}

/** Returns whether the browser has stored it. It refuses more than a few MB, and its storage may be turned off. */
export function store(part: string, value: unknown): boolean {
  try {
    // If the new value doesn't fit, the old one must not come back.
    sessionStorage.removeItem(keyOf(part))
    sessionStorage.setItem(keyOf(part), JSON.stringify(value))
    return true
  } catch {
    return false
  }
}

const restored = Object.entries(NONE).map(([part, none]) => [part, stored(part) ?? none])
export const work = signal(Object.fromEntries(restored) as Work)

/** The parts that a reload would lose. */
export const unstored = signal<Partial<Record<keyof Work, boolean>>>({})

export function keep(parts: Partial<Work>): void {
  work.value = { ...work.peek(), ...parts }
  for (const [part, value] of Object.entries(parts)) {
    const isLost = !store(part, value)
    if (isLost !== !!unstored.peek()[part as keyof Work]) unstored.value = { ...unstored.peek(), [part]: isLost }
  }
}
