// Sentences of the engine, which are written for a terminal, as parts of a page.

import type { ComponentChildren } from 'preact'

/** What is between backticks becomes code. */
export function typeset(text: string): ComponentChildren {
  return text.split('`').map((part, index) => (index % 2 === 1 ? <code>{part}</code> : part))
}

export function List({ title, items }: { title: string; items: ComponentChildren[] }) {
  if (items.length === 0) return null
  return (
    <div class="list">
      <h3>{title}</h3>
      <ul>
        {items.map((item, index) => (
          <li key={index}>{item}</li>
        ))}
      </ul>
    </div>
  )
}
