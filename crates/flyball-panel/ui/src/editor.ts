// The YAML editor, which is loaded when it is first opened. It is in a shadow root, because there it uses style sheets; the page's policy forbids
// inline styles.

import { defaultKeymap, history, historyField, historyKeymap } from '@codemirror/commands'
import { yaml } from '@codemirror/lang-yaml'
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language'
import { type Diagnostic, lintGutter, setDiagnostics } from '@codemirror/lint'
import { Annotation, EditorState, type Extension } from '@codemirror/state'
import { EditorView, highlightActiveLine, keymap, lineNumbers } from '@codemirror/view'
import { tags } from '@lezer/highlight'

import type { Problem } from './api'

/** Marks a text that came from the controls. */
const given = Annotation.define<boolean>()

const colours = HighlightStyle.define([
  { tag: tags.definition(tags.propertyName), color: 'var(--accent)' },
  { tag: tags.propertyName, color: 'var(--accent)' },
  { tag: tags.comment, color: 'var(--quiet)', fontStyle: 'italic' },
  { tag: [tags.string, tags.number, tags.content], color: 'var(--ink)' },
])

const theme = EditorView.theme({
  '&': { fontSize: '12.5px', height: '100%', backgroundColor: 'var(--paper)', color: 'var(--ink)' },
  '&.cm-focused': { outline: '2px solid var(--accent)', outlineOffset: '-2px' },
  '.cm-scroller': { fontFamily: 'ui-monospace, "SF Mono", Menlo, Consolas, monospace', lineHeight: '1.55' },
  '.cm-gutters': { backgroundColor: 'var(--paper)', color: 'var(--quiet)', border: 'none' },
  '.cm-activeLine, .cm-activeLineGutter': { backgroundColor: 'var(--wash)' },
  '.cm-cursor': { borderLeftColor: 'var(--ink)' },
  '.cm-tooltip': { backgroundColor: 'var(--card)', color: 'var(--ink)', border: '1px solid var(--line)' },
})

/** The parts of the state that are stored. */
const STORED = { history: historyField }

export class Editor {
  private readonly view: EditorView
  private readonly extensions: Extension

  /** `changed` gets each text that the user makes, and what `open` needs to continue with it. */
  constructor(host: HTMLElement, changed: (text: string, history: unknown) => void) {
    const root = host.shadowRoot ?? host.attachShadow({ mode: 'open' })
    const listener = EditorView.updateListener.of((update) => {
      const isGiven = update.transactions.some((transaction) => transaction.annotation(given))
      if (update.docChanged && !isGiven) changed(update.state.doc.toString(), update.state.toJSON(STORED))
    })
    this.extensions = [
      lineNumbers(),
      lintGutter(),
      history(),
      highlightActiveLine(),
      yaml(),
      syntaxHighlighting(colours),
      keymap.of([...defaultKeymap, ...historyKeymap]),
      EditorView.contentAttributes.of({ 'aria-label': 'Scenario in YAML', tabindex: '0' }),
      theme,
      listener,
    ]
    this.view = new EditorView({ parent: root, root })
  }

  /** Begins with a text, and with the edits that have led to it. */
  open(text: string, history: unknown): void {
    const { extensions } = this
    const restored = history ? EditorState.fromJSON(history, { extensions }, STORED) : null
    this.view.setState(restored ?? EditorState.create({ doc: text, extensions }))
    this.show(text)
  }

  /** Shows a text that the controls have changed, without scrolling. */
  show(changed: string): void {
    const text = this.view.state.toText(changed).toString()
    const before = this.view.state.doc.toString()
    if (text === before) return
    let [start, end] = [0, 0]
    const most = Math.min(text.length, before.length)
    while (start < most && text[start] === before[start]) start++
    while (end < most - start && text.at(-1 - end) === before.at(-1 - end)) end++
    const changes = { from: start, to: before.length - end, insert: text.slice(start, text.length - end) }
    this.view.dispatch({ changes, annotations: given.of(true) })
  }

  mark(problems: Problem[]): void {
    const { doc } = this.view.state
    const marks = problems
      .filter(({ line }) => line > 0)
      .map((problem): Diagnostic => {
        const line = doc.line(Math.min(Math.max(1, problem.line), doc.lines))
        const from = Math.min(line.to, line.from + problem.column - 1)
        return { from, to: line.to, severity: 'error', message: [problem.message, problem.advice].join('\n') }
      })
    this.view.dispatch(setDiagnostics(this.view.state, marks))
  }

  /** Puts the cursor at a problem. */
  go(problem: Problem): void {
    const { doc } = this.view.state
    const line = doc.line(Math.min(problem.line, doc.lines))
    const anchor = Math.min(line.to, line.from + problem.column - 1)
    this.view.dispatch({ selection: { anchor }, scrollIntoView: true })
    this.view.focus()
  }

  destroy(): void {
    this.view.destroy()
  }
}
