// Plays a run of the lesson from its first second to its last.

import { signal } from '@preact/signals'

/** How long any run takes, in milliseconds. */
const LENGTH_MS = 9000

/** The second that has been reached; null while nothing plays. */
export const playhead = signal<number | null>(null)

let frame = 0

export function play(seconds: number): void {
  stop()
  const began = performance.now()
  const advance = () => {
    const part = (performance.now() - began) / LENGTH_MS
    playhead.value = part < 1 ? Math.floor(part * seconds) : null
    if (part < 1) frame = requestAnimationFrame(advance)
  }
  advance()
}

export function stop(): void {
  cancelAnimationFrame(frame)
  playhead.value = null
}
