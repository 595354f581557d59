// Opens what an address has, and derives the address and the links that people send from the user's work. A link never has more of a manifest
// than the engine says that a simulation needs. So an entry of the browser's history also names its scene, and is never read as a link.

import { effect } from '@preact/signals'

import { send } from './engine'
import { STEPS } from './lesson/steps'
import { choose, keepToken } from './live'
import { BYTES_MAX, LENGTH_MAX, type Scene, Unreadable, fromAddress, isSame, toAddress } from './scene'
import {
  VIEWS,
  type View,
  answer,
  baseText,
  busy,
  enter,
  firstScene,
  hosting,
  isKnown,
  place,
  receive,
  scene,
  sceneIn,
  unopened,
  view,
} from './state'
import { store, stored } from './work'

/** The address that was last replaced by a newer one, and the scene that was shown. */
type Replaced = { hash: string; place: typeof place.value }
const REPLACED = 'replaced-address'

/** The view of an address that names none. */
function home(): View {
  const { own, is_service: isService } = hosting.value
  if (own === null) return 'understand'
  return isService ? 'service' : 'experiment'
}

/** Shows what the address has, now and whenever it changes. */
export async function followAddress(): Promise<void> {
  addEventListener('popstate', () => void follow())
  restoreSceneName()
  await follow()
}

/** If an address is replaced during a reload, Chromium loads the old one without the name of its scene. It would be read as a link. */
function restoreSceneName(): void {
  const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[]
  const replaced = stored(REPLACED) as Replaced | null
  if (navigation?.type !== 'reload' || history.state !== null || replaced?.hash !== location.hash) return
  history.replaceState(replaced.place, '')
}

/** Shows what the address has; if that is not possible, the first view and the reason. */
async function follow(): Promise<void> {
  try {
    await open(keepToken(location.hash))
    history.replaceState(place.value, '')
  } catch (error) {
    enter(home())
    history.replaceState(null, '')
    unopened.value = (error as Unreadable).message
  }
}

async function open(hash: string): Promise<void> {
  const name = hash.slice(1) || home()
  if (name.startsWith('live/')) {
    enter('live')
    return choose(name.slice('live/'.length))
  }

  const own = history.state as typeof place.value | null
  if (own?.view && baseText(sceneIn(own.view, own.name)) !== '') return enter(own.view, own.name)
  if (Object.hasOwn(VIEWS, name)) return enter(name as View)

  const step = Number(/^step=(\d+)$/.exec(name)?.[1])
  if (STEPS[step - 1]) return enter('understand', String(step))

  openLink(await fromAddress(hash))
}

function openLink(found: Scene): void {
  if (!isKnown(found)) {
    throw new Unreadable(`There is no scenario ${found.preset} here. If it is a file, open it under “My service”.`)
  }
  // In a link of an earlier version, the step may have another scenario. Its run is shown without the lesson.
  if (STEPS[(found.step ?? 0) - 1]?.scene.preset === found.preset) enter('understand', String(found.step), found)
  else receive('From a link', { ...found, step: null })
}

const TOO_LARGE = 'This load is too large for a link. Send the scenario file instead; “My service” opens it.'

/** The last scenarios that were cut down for a link: a scene has up to two. */
let reductions: { of: string; text: string }[] = []

async function reduced(of: string): Promise<string> {
  if (of.length > BYTES_MAX) throw new Error(TOO_LARGE)
  const text = reductions.find((one) => one.of === of)?.text ?? (await send('export/link', { text: of }))
  reductions = [{ of, text }, ...reductions.filter((one) => one.of !== of)].slice(0, 2)
  return text
}

/** The part after `#` of a link to what is shown. An error says why there is none. */
export async function fragment(): Promise<string> {
  let now = scene.value
  if (baseText(now) === '') return `#${view.value}`
  if (answer.value?.problems.length) {
    throw new Error('A scenario with problems can’t be put into a link. Correct them first.')
  }

  if (now.preset === null || now.preset === hosting.value.own) {
    now = { ...now, preset: null, text: await reduced(baseText(now)) }
  }
  if (now.otherText !== null) now = { ...now, otherText: await reduced(now.otherText) }
  const address = await toAddress(now)
  if (address.length > LENGTH_MAX) throw new Error(TOO_LARGE)
  return address
}

/** The page that links lead to, and whether it is only on this machine. */
export function destination(): { page: string; isLocal: boolean } {
  const { address } = hosting.value
  const isLocal = location.protocol === 'file:' || /^(localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname)
  return { page: address ?? location.href.replace(/#.*/, ''), isLocal: address === null && isLocal }
}

/** The address of a scene that needs no link. */
function shortAddress(now: Scene, of: View): string | null {
  if (isSame(now, firstScene(of))) return `#${of}`
  return now.step !== null && isSame(now, firstScene(of, String(now.step))) ? `#step=${now.step}` : null
}

/** From now on, the scene is written into the address, but not at each step of a slider, because browsers limit such changes. */
export function rememberChanges(): void {
  effect(() => {
    const { view, name } = place.value
    const isNamed = history.state?.view === view && history.state.name === name
    // A damaged address stays until something else is set, so that it can be corrected.
    if (unopened.value === null && !isNamed) history.replaceState(place.value, '')
  })

  effect(() => {
    const [now, of, before] = [scene.value, view.value, location.hash]
    // The live view keeps the chosen autoscaler in the address.
    if (busy.value || unopened.value !== null || (of === 'live' && before.startsWith('#live'))) return
    const timer = setTimeout(async () => {
      const address = shortAddress(now, of) ?? (await fragment().catch(() => `#${of}`))
      // A link that was just opened is in the address before the browser reports it.
      if (now !== scene.value || before !== location.hash) return
      // An empty address is no link. It is also what a new token leaves, and then the command's scenario has to open.
      if (before !== '') store(REPLACED, { hash: before, place: place.value } satisfies Replaced)
      if (before !== '' || address !== `#${of}`) history.replaceState(place.value, '', address)
    }, 200)
    return () => clearTimeout(timer)
  })
}
