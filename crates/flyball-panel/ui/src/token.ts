// The token with which `flyball panel FILES` gives out the user's manifests. It must not stay in the address, because people share it.

import { IS_STATIC } from './engine'
import { keep } from './work'

const START = '#token='
const KEPT = 'flyball-manifests'

export const serverToken = () => (IS_STATIC ? null : sessionStorage.getItem(KEPT))

/** Moves the token from the address into the session storage, and returns it. */
export function takeToken(): string | null {
  if (IS_STATIC) return null

  if (location.hash.startsWith(START)) {
    sessionStorage.setItem(KEPT, location.hash.slice(START.length))
    history.replaceState(null, '', location.pathname)
    // The page begins with the scenario of this command. Earlier scenes stay in the menu.
    keep({ opened: {} })
  }
  // After a restart on the same port, the new address differs only after the `#`, so the browser doesn't load it.
  addEventListener('hashchange', () => location.hash.startsWith(START) && location.reload())

  return serverToken()
}
