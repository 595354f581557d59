// The choice between the readings of an export that has two, such as 3 July and 7 March. The engine's message names them.

import { meaningsIn } from '../flags'
import { give, given, reading } from '../service'

/** The user's answers stay in view, because they also apply to the next file. */
export function Meanings() {
  const { problems = [], assumed = [], roles = [] } = reading.value ?? {}
  const { meanings: chosen = [] } = given.value
  const all = [...new Set([...chosen, ...[...problems, ...assumed].flatMap(meaningsIn)])]
  if (all.length === 0 || !roles.includes('load')) return null

  const toggle = (name: string) =>
    give({ meanings: chosen.includes(name) ? chosen.filter((one) => one !== name) : [...chosen, name] })
  return (
    <fieldset class="meanings">
      <legend>Read the export as</legend>
      {all.map((name) => (
        <label key={name}>
          <input type="checkbox" checked={chosen.includes(name)} onChange={() => toggle(name)} /> {name}
        </label>
      ))}
    </fieldset>
  )
}
