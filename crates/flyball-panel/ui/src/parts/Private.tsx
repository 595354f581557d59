// Says where pasted texts and files go.

import { IS_STATIC } from '../engine'
import { Icon } from './Icon'

export function Private() {
  return (
    <p class="private">
      <Icon name="lock" />
      {IS_STATIC
        ? 'Nothing leaves your machine: this web UI has no server.'
        : 'Nothing leaves your machine: only your own flyball reads it.'}
    </p>
  )
}
