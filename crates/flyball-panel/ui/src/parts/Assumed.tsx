// What was read from the user's input, and what the run assumes.

import { forPage } from '../flags'
import { shown } from '../state'
import { capital } from '../words'
import { List, typeset } from './Prose'

/** `assumed` comes before the assumptions that the controls can end. */
export function Assumed({ understood, assumed = [] }: { understood: string[]; assumed?: string[] }) {
  const all = [...assumed, ...(shown.value?.assumed ?? [])]
  if (understood.length + all.length === 0) return null
  const inWords = (note: string) => typeset(capital(forPage(note).replace(/^(assuming (that )?|note: )/, '')))
  return (
    <section class="read card" aria-label="What was read">
      <List title="Understood" items={understood.map(forPage)} />
      <List title="Assumed" items={all.map(inWords)} />
    </section>
  )
}
