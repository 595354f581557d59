// Sends requests to the engine: over HTTP to `flyball panel`, or to WebAssembly in the static page. Nothing else knows the difference.

import { signal } from '@preact/signals'

import type { About } from './api'
import { inWorker } from './workers'

/** Whether this is the build that needs no server. */
export const IS_STATIC = import.meta.env.MODE === 'static'

/** How often the server has come back after it did not answer. What has failed meanwhile depends on this, and is asked again. */
export const reconnections = signal(0)

const RETRY_MS = 1000

export interface Options {
  token?: string | null
  /** Gives the request up. This also ends a search. */
  signal?: AbortSignal
  /** Gets the percentage that a search has done. */
  progress?: (percent: number) => void
}

export async function ask<T>(route: string, question?: unknown, options: Options = {}): Promise<T> {
  return JSON.parse(await send(route, question, options)) as T
}

/** The text of the response. An error says why there is none. */
export function send(route: string, question?: unknown, options: Options = {}): Promise<string> {
  return IS_STATIC ? inWorker(route, question, options).then(unwrapped) : overHttp(route, question, options)
}

export async function about(options: Options): Promise<About> {
  if (!IS_STATIC) return ask('about', undefined, options)
  return {
    address: document.querySelector<HTMLMetaElement>('meta[name=page-url]')?.content || null,
    own: null,
    recorded: false,
    is_service: false,
  }
}

async function overHttp(route: string, question: unknown, { token, signal, progress }: Options): Promise<string> {
  const headers = new Headers(token ? { authorization: `Bearer ${token}` } : {})
  const request: RequestInit = { headers, signal: signal ?? null }
  if (question !== undefined) {
    headers.set('content-type', 'application/json')
    Object.assign(request, { method: 'POST', body: JSON.stringify(question) })
  }
  const unanswered = () => {
    if (!signal?.aborted) void awaitServer()
    throw new Error('flyball does not answer any more')
  }

  const response = await fetch(`/api/${route}`, request).catch(unanswered)
  if (response.status === 413) throw new Error('this is too large for the web UI: use the CLI')
  const text = await (progress && response.ok ? withProgress(response, progress) : response.text()).catch(unanswered)
  if (!response.ok) throw new Error(text || response.statusText)
  return progress ? unwrapped(text) : text
}

/** Reads a response that begins with lines of percentages, and returns the rest. */
async function withProgress(response: Response, progress: (percent: number) => void): Promise<string> {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader()
  let text = ''
  for (let part = await reader?.read(); part?.value; part = await reader?.read()) {
    text += part.value
    const [lines = '', last] = /^(?:(\d+)\n)+/.exec(text) ?? []
    if (last) progress(Number(last))
    text = text.slice(lines.length)
  }
  return text
}

/** A result begins with `+`, and an error with `-`. */
function unwrapped(text: string): string {
  if (!text.startsWith('+')) throw new Error(text.slice(1) || 'the simulator has failed')
  return text.slice(1)
}

let isAwaited = false

async function awaitServer(): Promise<void> {
  if (isAwaited) return
  isAwaited = true
  do await new Promise((again) => setTimeout(again, RETRY_MS))
  while (!(await fetch('/api/about').catch(() => null)))
  isAwaited = false
  reconnections.value++
}
