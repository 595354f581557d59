// Everything that the page shows, and how an address contains it: the scenario by name or as text, the changes of the controls, the pinned run,
// and the visible part.

import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex } from '@noble/hashes/utils.js'

import type { Changes, Json } from './api'
import { isControl } from './controls'

export interface Scene {
  /** The name of a preset; null for another text. */
  preset: string | null
  /** The scenario, if it is no preset. */
  text: string
  changes: Changes
  /** Changes of the pinned run. */
  other: Changes | null
  /** The scenario of the pinned run, if the text has changed since. */
  otherText: string | null
  /** The first and last second that is shown; null for all of them. */
  zoom: [number, number] | null
  /** The second of the opened sync. */
  at: number | null
  /** The index of the shown autoscaler. */
  autoscaler: number
  /** The step of the lesson, from 1; null outside of it. */
  step: number | null
  /** Whether the load is the recorded cpu of pods. */
  recorded: boolean
}

export const FIRST: Scene = {
  preset: 'article-ramp',
  text: '',
  changes: {},
  other: null,
  otherText: null,
  zoom: null,
  at: null,
  autoscaler: 0,
  step: null,
  recorded: false,
}

export function isSame<T extends Changes | Scene>(one: T, other: T): boolean {
  return canonical(one) === canonical(other)
}

/** A text that is the same for equal changes, whatever the order of their fields. */
function canonical(changes: Changes | Scene): string {
  const isObject = (part: Json) => part !== null && typeof part === 'object' && !Array.isArray(part)
  return JSON.stringify(changes, (_, part: Json) =>
    isObject(part) ? Object.fromEntries(Object.entries(part as Changes).sort()) : part,
  )
}

/** The prefix of changes in the pinned run. */
const OTHER = 'other.'
/** Names that are no controls. */
const OWN = ['scenario', 'text', 'pinned', 'pinned-text', 'zoom', 'at', 'autoscaler', 'step', 'recorded']
/** The first name in an address: a checksum of the rest, so that an address that was cut off is not read as a shorter one. */
const CHECK = 'check'

/** **Bound:** characters of an address. Chats and mail programs cut longer ones. */
export const LENGTH_MAX = 32_000
/** **Bound:** bytes of a scenario in an address, once it is unpacked. */
export const BYTES_MAX = 1 << 20

/** An address that can't be opened. The message says why, and what to do. */
export class Unreadable extends Error {}

const DAMAGED = 'This link is damaged: a part of it is missing or was changed. Copy the whole link again.'

export async function toAddress(scene: Scene): Promise<string> {
  const address = new URLSearchParams()
  if (scene.preset !== null) address.set('scenario', scene.preset)
  else address.set('text', await pack(scene.text))
  const put = (prefix: string, changes: Changes) => {
    for (const [name, value] of Object.entries(changes)) address.set(prefix + name, write(value))
  }
  put('', scene.changes)
  if (scene.other) {
    address.set('pinned', '1')
    if (scene.otherText !== null) address.set('pinned-text', await pack(scene.otherText))
    put(OTHER, scene.other)
  }
  if (scene.zoom) address.set('zoom', scene.zoom.join('-'))
  if (scene.at !== null) address.set('at', String(scene.at))
  if (scene.autoscaler > 0) address.set('autoscaler', String(scene.autoscaler))
  if (scene.step !== null) address.set('step', String(scene.step))
  if (scene.recorded) address.set('recorded', '1')
  return `#${CHECK}=${checksum(address)}&${address}`
}

/** Reads an address, also one that somebody wrote, which has no checksum. Throws `Unreadable`. */
export async function fromAddress(hash: string): Promise<Scene> {
  try {
    return await read(hash.replace(/^#/, ''))
  } catch {
    throw new Unreadable(DAMAGED)
  }
}

async function read(text: string): Promise<Scene> {
  const address = new URLSearchParams(text)
  const check = address.get(CHECK)
  address.delete(CHECK)
  const isWhole = check === null ? text.split('&').every((part) => /^[^=]+=./.test(part)) : check === checksum(address)
  if (!isWhole) throw new Error('a part is missing')
  const packed = address.get('text')
  const pinned = address.get('pinned-text')
  const scene: Scene = {
    ...FIRST,
    preset: packed === null ? (address.get('scenario') ?? FIRST.preset) : null,
    text: packed === null ? '' : await unpack(packed),
    changes: {},
    other: address.has('pinned') ? {} : null,
    otherText: pinned === null ? null : await unpack(pinned),
    autoscaler: whole(address.get('autoscaler') ?? '0'),
    step: address.has('step') ? whole(address.get('step') ?? '') : null,
    recorded: address.has('recorded'),
  }
  const zoom = address.get('zoom')
  if (zoom !== null) {
    const [from, to] = zoom.split('-').map(whole)
    if (from === undefined || to === undefined || from >= to) throw new Error('zoom has no two seconds')
    scene.zoom = [from, to]
  }
  const at = address.get('at')
  if (at !== null) scene.at = whole(at)
  for (const [name, value] of address) {
    if (OWN.includes(name)) continue
    const isOther = name.startsWith(OTHER)
    const control = isOther ? name.slice(OTHER.length) : name
    const changes = isOther ? scene.other : scene.changes
    if (!changes || !isControl(control)) throw new Error(`there is no control ${name}`)
    changes[control] = json(value)
  }
  return scene
}

function whole(text: string): number {
  if (!/^\d+$/.test(text)) throw new Error('this is not a whole number')
  return Number(text)
}

/**
 * Made of the decoded parts, because some programs encode an address in another way when it is copied. Browsers have SHA-256 too, but not on a
 * page that comes over plain HTTP.
 */
function checksum(address: URLSearchParams): string {
  return bytesToHex(sha256(new TextEncoder().encode(address.toString()))).slice(0, 8)
}

/** Text is written as it is, everything else as JSON. */
function write(value: Json): string {
  return typeof value === 'string' ? value : JSON.stringify(value)
}

function json(text: string): Json {
  try {
    return JSON.parse(text) as Json
  } catch {
    return text
  }
}

async function pack(text: string): Promise<string> {
  const packed = await through(new Blob([text]), new CompressionStream('deflate-raw'))
  const binary = Array.from(new Uint8Array(packed), (byte) => String.fromCharCode(byte)).join('')
  return btoa(binary).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
}

async function unpack(packed: string): Promise<string> {
  const binary = atob(packed.replaceAll('-', '+').replaceAll('_', '/'))
  const bytes = Uint8Array.from(binary, (char) => char.charCodeAt(0))
  const text = await through(new Blob([bytes]), new DecompressionStream('deflate-raw'))
  return new TextDecoder('utf-8', { fatal: true }).decode(text)
}

function through(blob: Blob, stream: CompressionStream | DecompressionStream): Promise<ArrayBuffer> {
  let length = 0
  const bounded = new TransformStream<Uint8Array, Uint8Array>({
    transform(bytes, next) {
      length += bytes.length
      if (length > BYTES_MAX) next.error(new Error('the scenario is too large'))
      else next.enqueue(bytes)
    },
  })
  return new Response(blob.stream().pipeThrough(stream).pipeThrough(bounded)).arrayBuffer()
}
