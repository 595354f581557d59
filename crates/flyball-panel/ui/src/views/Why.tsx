// What kubectl printed, and the answer of `flyball explain` for it. The text is in no address and in no link.

import { computed, signal } from '@preact/signals'
import { useEffect } from 'preact/hooks'

import { type Answers, Latest, type Statement } from '../api'
import { ask, reconnections } from '../engine'
import { PASTES } from '../examples'
import { upload } from '../files'
import { forPage } from '../flags'
import { Copy } from '../parts/Copy'
import { Diagnosis } from '../parts/Diagnosis'
import { List, typeset } from '../parts/Prose'
import { Private } from '../parts/Private'
import { busy } from '../state'
import { capital, isWarning } from '../words'
import { keep, work } from '../work'

const pasted = computed(() => work.value.pasted)
const answers = signal<Answers | null>(null)

const requests = new Latest<string, Answers | null>(
  async (text) => (text.trim() === '' ? null : ask('explain', { file: await upload('the text', text) })),
  (found) => (answers.value = found),
  (error) => (answers.value = { reports: [], notes: [], problems: [(error as Error).message] }),
  () => (busy.value = false),
)

function paste(text: string): void {
  keep({ pasted: text })
  busy.value = true
  void requests.ask(text)
}

export function Why() {
  useEffect(() => void requests.ask(pasted.value), [reconnections.value])
  const found = answers.value
  return (
    <div class="desk">
      <section class="question" aria-labelledby="why-title">
        <h1 id="why-title">Why did it not scale?</h1>
        <p>
          Paste what <code>kubectl describe hpa NAME</code> printed. Tables, YAML, events and{' '}
          <code>kubectl top pods</code> work too, also with other text around them.
        </p>
        <textarea
          aria-label="What kubectl printed"
          placeholder="$ kubectl describe hpa checkout"
          spellcheck={false}
          wrap="off"
          value={pasted.value}
          onInput={(event) => paste(event.currentTarget.value)}
        />
        <Private />
      </section>
      <section class="answers" aria-label="Answers">
        <div role="alert">
          {found?.problems.map((problem) => (
            <p key={problem} class="notice">
              {typeset(capital(forPage(problem)))}
            </p>
          ))}
        </div>
        <p class="unseen" role="status">
          {found?.reports.map(({ report }) => report.answer.text).join(' ')}
        </p>
        {found?.reports.map((one) => (
          <Answer key={one.report.autoscaler} one={one} />
        ))}
        {found?.notes.map((note) => (
          <p key={note} class="notice mild lines">
            {note}
          </p>
        ))}
        <div class={found?.reports.length ? 'examples' : 'examples empty'}>
          <p>
            {found?.reports.length ? 'Other examples' : 'The answer appears here. Nothing at hand? Try an example.'}
          </p>
          <div class="buttons">
            {Object.entries(PASTES).map(([name, text]) => (
              <button type="button" key={name} onClick={() => paste(text)}>
                {name}
              </button>
            ))}
          </div>
        </div>
      </section>
    </div>
  )
}

function Answer({ one: { report, facts, text, state } }: { one: Answers['reports'][number] }) {
  const said = ({ text, field }: Statement) => (
    <>
      {typeset(capital(text))} {field && !text.includes(field) && <code>{field}</code>}
    </>
  )
  const next = report.next.map((step) => ({ ...step, text: forPage(step.text) }))
  const hasDetails = [report.changes, report.steps, report.notes, report.safer, report.missing, report.assumed].some(
    (all) => all.length > 0,
  )
  return (
    <article class="answer card">
      <div class="heading">
        {state === 'Not known' ? (
          <b>{report.autoscaler}</b>
        ) : (
          <p class="state" data-state={isWarning(state) ? 'warning' : report.state}>
            {state}
          </p>
        )}
        <Copy text={text} label="Copy the answer" />
      </div>
      <h2>{typeset(report.answer.text)}</h2>
      <Diagnosis facts={facts} next={next} />
      {hasDetails && (
        <details>
          <summary>Details</summary>
          <List title="What would change it" items={report.changes.map(said)} />
          <List
            title="How it was decided"
            items={report.steps.map((step) => (
              <>
                <b>{step.about}:</b> {typeset(step.text)}
              </>
            ))}
          />
          <List title="Worth knowing" items={report.notes.map(said)} />
          <List
            title="With a safer rule of Flyball’s controller"
            items={report.safer.map(({ rule, replicas }) => (
              <>
                <code>--safer-rules {rule}</code> gives {replicas}
              </>
            ))}
          />
          <List title="Not known" items={report.missing.map((text) => typeset(capital(text)))} />
          <List
            title="Assumed flags"
            items={report.assumed.map((flag) => (
              <code>{flag}</code>
            ))}
          />
        </details>
      )}
    </article>
  )
}
