// The scenario as text, with its problems marked.

import { batch, useSignal, useSignalEffect } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'

import type { Changes } from '../api'
import type { Editor } from '../editor'
import { forPage } from '../flags'
import { answer, answered, asked, baseText, edit, ownScene, place, preview, trouble } from '../state'
import { work } from '../work'
import { ResetAll } from './Controls'
import { typeset } from './Prose'

export function Manifest() {
  const host = useRef<HTMLDivElement>(null)
  const editor = useSignal<Editor | null>(null)
  /** The scene in the editor, and the changes of the controls that its text has. */
  const content = useRef<{ name: string | null; written: Changes }>({ name: null, written: {} })

  useEffect(() => {
    const changed = (text: string, history: unknown) => {
      const { written } = content.current
      // The text may get a new name, under which the editor goes on as it is.
      batch(() => {
        edit(text, written, history)
        content.current = { name: place.value.name, written: {} }
      })
    }
    let isGone = false
    import('../editor').then(
      ({ Editor }) => {
        if (!isGone && host.current) editor.value = new Editor(host.current, changed)
      },
      () => (trouble.value = 'flyball does not answer any more: start it again, and reload this page for the editor'),
    )
    return () => {
      isGone = true
      editor.value?.destroy()
    }
  }, [])

  useSignalEffect(() => {
    const [{ view, name }, own, found] = [place.value, ownScene.value, answer.value]
    if (!editor.value || view !== 'experiment') return
    if (name !== content.current.name) {
      editor.value.open(baseText(own), work.peek().edits[name])
      content.current = { name, written: {} }
    }

    // While somebody types, the text is newer than the answer.
    if (!found || answered.value !== asked.value || preview.value) return
    const changed = Object.keys(own.changes).length > 0 ? found.text : null
    editor.value.show(changed ?? baseText(own))
    editor.value.mark(found.problems)
    content.current.written = changed === null ? {} : own.changes
  })

  const { problems = [], text } = answer.value ?? {}
  return (
    <div class="manifest">
      <p class="why">
        A load, a Deployment and its autoscaler. You can also paste your own manifests. Changes here move the controls.
      </p>
      <div class="editor" ref={host} />
      <ul class="problems" aria-live="polite">
        {problems.map((problem, index) => (
          <li key={index}>
            {problem.line > 0 && (
              <button type="button" class="link" onClick={() => editor.value?.go(problem)}>
                Line {problem.line}
              </button>
            )}{' '}
            {problem.field && <code>{problem.field}</code>} {typeset(forPage(problem.message))}
            {problem.advice && <small>{typeset(forPage(problem.advice))}</small>}
          </li>
        ))}
      </ul>
      {text === null && <ResetAll>Your changes of the controls apply on top of this text.</ResetAll>}
    </div>
  )
}
