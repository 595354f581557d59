// The engine of the static page: a WebAssembly module inside the page, run by workers. A page from disk may neither fetch nor import, so the
// workers are made from a text.

import { decompress } from 'fzstd'

import type { Options } from './engine'
import source from './worker.js?raw'

/** Slow requests have workers of their own, so that sliders don't wait for them. */
const SLOW = ['curves', 'better']

interface Lane {
  worker: Worker
  waiting: Map<number, (text: string) => void>
  /** Of the latest request. */
  progress?: Options['progress']
}

const lanes = new Map<string, Lane>()
let module: Uint8Array | undefined
let requests = 0

/** The response with `+` before it, or `-` and why there is none. */
export async function inWorker(route: string, question: unknown, { signal, progress }: Options): Promise<string> {
  const name = SLOW.includes(route) ? route : ''
  signal?.throwIfAborted()
  const lane = lanes.get(name) ?? start(name, (module ??= unpack()))
  const { worker, waiting } = lane
  lane.progress = progress
  const id = requests++
  const stop = () => {
    worker.terminate()
    lanes.delete(name)
    waiting.forEach((answer) => answer('-stopped'))
  }
  signal?.addEventListener('abort', stop)
  const text = await new Promise<string>((answer) => {
    waiting.set(id, answer)
    worker.postMessage({ id, text: `${route}\n${JSON.stringify(question ?? null)}` })
  })
  waiting.delete(id)
  signal?.removeEventListener('abort', stop)
  return text
}

function start(name: string, bytes: Uint8Array): Lane {
  const worker = new Worker(URL.createObjectURL(new Blob([source], { type: 'text/javascript' })))
  const lane: Lane = { worker, waiting: new Map() }
  worker.onmessage = ({ data }) =>
    typeof data === 'number' ? lane.progress?.(data) : lane.waiting.get(data.id)?.(data.text)
  worker.onerror = () => lane.waiting.forEach((answer) => answer('-this browser does not run the simulator'))
  worker.postMessage(bytes)
  lanes.set(name, lane)
  return lane
}

function unpack(): Uint8Array {
  const binary = atob(document.getElementById('engine')?.textContent ?? '')
  const bytes = new Uint8Array(binary.length)
  for (let index = 0; index < bytes.length; index++) bytes[index] = binary.charCodeAt(index)
  return decompress(bytes)
}
