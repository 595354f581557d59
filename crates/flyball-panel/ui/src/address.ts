// Keeps the address of the page and its state in step, and makes the links that people send. A link never has more of a manifest than the
// engine says that a simulation needs.

import { effect } from '@preact/signals'

import { send } from './engine'
import { STEPS, sceneOf } from './lesson/steps'
import { choose, keepToken } from './live'
import { LENGTH_MAX, type Scene, Unreadable, fromAddress, toAddress } from './scene'
import {
  VIEWS,
  type View,
  answer,
  baseText,
  busy,
  enter,
  firstScene,
  hosting,
  presets,
  scene,
  sceneIn,
  setScene,
  unopened,
  view,
} from './state'

/** The view of an address that names none. */
function home(): View {
  const { own, is_service: isService } = hosting.value
  if (own === null) return 'understand'
  return isService ? 'service' : 'experiment'
}

/** Whether “My service” wrote the address, and still has its files. Anywhere else, the same address opens “Experiment”. */
function isOfService(): boolean {
  return history.state === 'service' && baseText(sceneIn('service')) !== ''
}

/** Shows what the address has, now and whenever it changes. */
export async function followAddress(): Promise<void> {
  // After a reload, the service has its files again, but only the address has its settings.
  if (isOfService()) {
    const { preset, text, recorded } = sceneIn('service')
    const settings = await fromAddress(location.hash).catch(() => null)
    if (settings) setScene('service', { ...settings, preset, text, recorded })
  }

  addEventListener('hashchange', () => void follow(location.hash))
  await follow(location.hash)
}

/** Shows what an address has; if that is not possible, the first view and the reason. */
async function follow(hash: string): Promise<void> {
  if (isOfService()) return enter('service')

  const name = keepToken(hash).slice(1) || home()
  if (Object.hasOwn(VIEWS, name)) return enter(name as View)

  if (name.startsWith('live/')) {
    enter('live')
    return choose(name.slice('live/'.length))
  }

  const number = Number(/^step=(\d+)$/.exec(name)?.[1])
  if (STEPS[number - 1]) return enter('understand', sceneOf(number))

  try {
    const found = known(await fromAddress(hash))
    enter(found.step === null ? 'experiment' : 'understand', found)
  } catch (error) {
    // The scene of “My service” belongs to its files, so it is never replaced.
    const instead = hosting.value.own === null ? 'understand' : 'experiment'
    enter(instead, firstScene(instead))
    unopened.value = (error as Unreadable).message
  }
}

function known(found: Scene): Scene {
  // In a link of an earlier version, the step may have another scenario. Its run is shown without the lesson.
  const step = STEPS[(found.step ?? 0) - 1]?.scene.preset === found.preset ? found.step : null
  if (found.preset === null || presets.value.some(({ name }) => name === found.preset)) return { ...found, step }
  throw new Unreadable(`There is no scenario ${found.preset} here. If it is a file, open it under “My service”.`)
}

const INVALID = 'A scenario with problems can’t be put into a link. Correct them first.'

/** The last scenario that was cut down for a link. */
let reduced: { of: string; text: Promise<string> } | undefined

/** The part after `#` of a link to what is shown. An error says why there is none. */
export async function fragment(): Promise<string> {
  let now = scene.value
  const of = baseText(now)
  if (of === '') return `#${view.value}`
  if (answer.value?.problems.length) throw new Error(INVALID)
  if (now.preset === null || now.preset === hosting.value.own) {
    if (reduced?.of !== of) reduced = { of, text: send('export/link', { text: of }) }
    const text = await reduced.text.catch(() => {
      reduced = undefined
      throw new Error(INVALID)
    })
    now = { ...now, preset: null, text }
  }
  const address = await toAddress(now)
  if (address.length <= LENGTH_MAX) return address
  throw new Error('This load is too large for a link. Send the scenario file instead; “My service” opens it.')
}

/** The page that links lead to, and whether it is only on this machine. */
export function destination(): { page: string; isLocal: boolean } {
  const { address } = hosting.value
  const isLocal = location.protocol === 'file:' || /^(localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname)
  return { page: address ?? location.href.replace(/#.*/, ''), isLocal: address === null && isLocal }
}

/** From now on, the scene is written into the address, but not at each step of a slider, because browsers limit such changes. */
export function rememberChanges(): void {
  effect(() => {
    const [now, place, before] = [scene.value, view.value, location.hash]
    // The live view keeps the chosen autoscaler in the address.
    if (busy.value || (place === 'live' && before.startsWith('#live'))) return
    const timer = setTimeout(async () => {
      const isUntouched = JSON.stringify(now) === JSON.stringify(firstScene(place))
      const address = isUntouched ? `#${place}` : await fragment().catch(() => `#${place}`)
      // A link that was just opened is in the address before the browser reports it.
      if (now !== scene.value || before !== location.hash) return
      // A damaged address stays until something else is set, so that it can be corrected.
      const stays = unopened.value !== null || (isUntouched && location.hash === '')
      if (!stays) history.replaceState(place, '', address)
    }, 200)
    return () => clearTimeout(timer)
  })
}
