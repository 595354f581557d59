// The facts and the next steps of `flyball explain`.

import type { Fact, NextStep } from '../api'
import { Copy } from './Copy'
import { typeset } from './Prose'

export function Diagnosis({ facts, next }: { facts: Fact[]; next: NextStep[] }) {
  return (
    <>
      <dl class="facts">
        {facts.map(({ about, text }, index) => (
          <div key={index}>
            <dt>{about}</dt>
            <dd>{['Earlier', 'Field'].includes(about) ? <code>{text}</code> : text}</dd>
          </div>
        ))}
      </dl>
      {next.map(({ text, command }) => (
        <div key={text} class="next">
          <p>
            <b>Next:</b> {typeset(text)}
          </p>
          {command && (
            <div class="command">
              <pre>{command}</pre>
              <Copy text={command} label="Copy" />
            </div>
          )}
        </div>
      ))}
    </>
  )
}
