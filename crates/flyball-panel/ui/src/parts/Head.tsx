// The name of the page, its entrances, and the button to share it.

import { useSignal } from '@preact/signals'

import { VIEWS, view } from '../state'
import { About, manual } from './About'
import { Icon } from './Icon'
import { Share } from './Share'

export function Head() {
  const dialog = useSignal<'about' | 'share' | null>(null)
  const close = () => (dialog.value = null)
  const address = manual()
  return (
    <header>
      <p class="brand">
        <Governor /> Flyball <small>A Kubernetes autoscaler that explains itself</small>
      </p>
      <nav aria-label="Views">
        {Object.entries(VIEWS).map(([name, label]) => (
          <a key={name} href={`#${name}`} aria-current={view.value === name ? 'page' : undefined}>
            {name === 'why' ? (
              <>
                Why<span class="wide"> did it not scale</span>?
              </>
            ) : (
              label
            )}
          </a>
        ))}
      </nav>
      <div class="actions">
        {address && <a href={address}>Manual</a>}
        <button type="button" class="plain" onClick={() => (dialog.value = 'about')}>
          About
        </button>
        <button type="button" onClick={() => (dialog.value = 'share')}>
          <Icon name="share" />
          Share
        </button>
      </div>
      {dialog.value === 'about' && <About close={close} />}
      {dialog.value === 'share' && <Share close={close} />}
    </header>
  )
}

/** The logo: a centrifugal governor. */
function Governor() {
  return (
    <svg width="22" height="22" viewBox="0 0 16 16" aria-hidden="true" class="governor">
      <path d="M8 1.5v13M8 3 3 9M8 3l5 6" />
      <circle cx="3" cy="10" r="2.2" />
      <circle cx="13" cy="10" r="2.2" />
    </svg>
  )
}
