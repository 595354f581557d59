// The user's own manifests and load: what was understood and assumed, the run, the findings of lint, and better settings.

import { useSignal } from '@preact/signals'
import { useEffect, useState } from 'preact/hooks'

import { SERVICE } from '../examples'
import { ARRIVALS, FIELDS, forPage } from '../flags'
import { Assumed } from '../parts/Assumed'
import { Better } from '../parts/Better'
import { Icon } from '../parts/Icon'
import { Meanings } from '../parts/Meanings'
import { Picture } from '../parts/Picture'
import { Private } from '../parts/Private'
import { add, failure, give, given, hasOnlyManifests, reading } from '../service'
import { baseText, scene } from '../state'
import { capital, counted, origin } from '../words'
import { keep, unstored, work } from '../work'
import { AllControls } from './Experiment'
import { typeset } from '../parts/Prose'

const addFiles = (files: FileList | null | undefined) => add(Array.from(files ?? [], (file) => [file.name, file]))

export function Service() {
  const isOver = useSignal(false)
  const hasRun = baseText(scene.value) !== ''
  const isAssumed = hasOnlyManifests(reading.value) && !given.value.load && !('traffic' in scene.value.changes)
  const ms = reading.value?.start_ms
  useEffect(() => {
    origin.value = typeof ms === 'number' ? { ms, timeZone: 'UTC' } : null
    return () => void (origin.value = null)
  }, [ms])
  return (
    <div
      class={isOver.value ? 'service over' : 'service'}
      onDragOver={(event) => {
        event.preventDefault()
        isOver.value = true
      }}
      onDragLeave={() => (isOver.value = false)}
      onDrop={(event) => {
        event.preventDefault()
        isOver.value = false
        void addFiles(event.dataTransfer?.files)
      }}
    >
      {hasRun ? (
        <Picture
          lead={
            <>
              <h1 class="unseen">My service</h1>
              {reading.value ? <Files /> : <FromCommandLine />}
            </>
          }
          side={<AllControls />}
          premise={isAssumed ? 'If the traffic triples' : undefined}
        >
          <Assumed understood={reading.value?.understood ?? []} assumed={reading.value?.assumed ?? []} />
          {!reading.value && (
            <p class="card why">
              The terminal shows what else was assumed. To check the manifests, run <code>flyball lint</code> or drop
              them here.
            </p>
          )}
          {reading.value?.contradiction && <p class="notice">{forPage(reading.value.contradiction)}</p>}
          <Better />
          <Findings />
        </Picture>
      ) : (
        <div class="welcome">
          <h1>How well does your service scale?</h1>
          <p>
            Give it your Deployment and its autoscaler. It replays your load with the decision code of a real
            controller, checks the manifests, and searches for better settings.
          </p>
          <div class="drop">
            <Icon name="file" />
            <p>
              <b>Drop manifests and a load export here</b>
            </p>
            <p class="why">
              An HPA or ScaledObject with its workload; CSV or JSON from Grafana or Prometheus. The export is optional.
              Up to 16 MiB in all.
            </p>
            <div class="buttons">
              <Choose label="Choose files" isPrimary />
              <button type="button" onClick={() => add(Object.entries(SERVICE))}>
                Try an example
              </button>
            </div>
          </div>
          {given.value.files.length > 0 ? <Files /> : <Failure />}
          <Paste />
          <Private />
          <Findings />
        </div>
      )}
    </div>
  )
}

function Choose({ label, isPrimary = false }: { label: string; isPrimary?: boolean }) {
  const chosen = async ({ currentTarget: input }: { currentTarget: HTMLInputElement }) => {
    await addFiles(input.files)
    // The same file may be chosen again after it was edited.
    input.value = ''
  }
  return (
    <label class={isPrimary ? 'button primary' : 'button small'}>
      {label}
      <input class="unseen" type="file" multiple onChange={chosen} />
    </label>
  )
}

function Paste() {
  const text = work.value.unadded
  const [wasBegun] = useState(text !== '')
  const use = () => {
    let number = 1
    while (given.value.files.some(({ name }) => name === `pasted text ${number}`)) number++
    void add([[`pasted text ${number}`, text]])
    keep({ unadded: '' })
  }
  return (
    <details class="paste" open={wasBegun}>
      <summary>Paste a text instead</summary>
      <textarea
        aria-label="Manifests, or a load export"
        placeholder="$ kubectl get deployment,hpa NAME -o yaml"
        spellcheck={false}
        wrap="off"
        value={text}
        onInput={(event) => keep({ unadded: event.currentTarget.value })}
      />
      {text.trim() !== '' && (
        <button type="button" onClick={use}>
          Add this text
        </button>
      )}
    </details>
  )
}

function Failure() {
  const problems = failure.value === null ? (reading.value?.problems ?? []) : [failure.value]
  return (
    <div role="alert">
      {problems.map((problem) => (
        <p key={problem} class="notice">
          {typeset(forPage(problem))}
        </p>
      ))}
    </div>
  )
}

/** The manifests that were given to `flyball panel`. The web UI only has their scenario, and not the files. */
function FromCommandLine() {
  return (
    <div class="files">
      <ul aria-label="Files">
        <li>
          <Icon name="file" />
          <b>{scene.value.preset}</b>
          <span class="why">from the command line</span>
        </li>
      </ul>
      <Failure />
      <Choose label="Use other files" />
    </div>
  )
}

/** The files, and how the load is read. */
function Files() {
  const { files } = given.value
  const { roles = [], problems = [], autoscalers = [], has_backlog: isQueue } = reading.value ?? {}
  const field = (name: keyof typeof FIELDS, example: string, label = FIELDS[name].label) => (
    <label key={name}>
      <span>{label}</span>
      <input
        {...(name === 'factor' ? { type: 'number', step: 'any', min: 0 } : { type: 'text' })}
        placeholder={example}
        defaultValue={String(given.value[name] ?? '')}
        onChange={({ currentTarget: { value } }) =>
          give({ [name]: (name === 'factor' ? Number(value) : value.trim()) || undefined })
        }
      />
    </label>
  )
  const hasExport = roles.includes('load')
  return (
    <div class="files">
      <ul aria-label="Files">
        {files.map(({ name }, index) => (
          <li key={name}>
            <Icon name="file" />
            <b>{name}</b>
            <span class="why">{roles[index]}</span>
            <button
              type="button"
              class="icon"
              aria-label={`Remove ${name}`}
              onClick={() => give({ files: files.toSpliced(index, 1) })}
            >
              <Icon name="close" />
            </button>
          </li>
        ))}
      </ul>
      <Failure />
      <Meanings />
      {unstored.value.service && <p class="why">The browser can’t store these files. Add them again after a reload.</p>}
      {reading.value?.text && <Choose label="Add files" />}
      {autoscalers.length > 1 && (
        <label class="scenario">
          {FIELDS.autoscaler.label}
          <select
            value={given.value.autoscaler ?? ''}
            onChange={(event) => give({ autoscaler: event.currentTarget.value || undefined })}
          >
            <option value="">All</option>
            {autoscalers.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
      )}
      {isQueue && (
        <details open>
          <summary>The jobs of your queue</summary>
          {!hasExport && field('load', '2..10, or 300/h', ARRIVALS)}
          {field('job_time', hasExport ? '20s, if the export has the arrivals' : '20s')}
          {field('jobs_per_pod', '1')}
          {field('wait', '60s')}
        </details>
      )}
      {!roles.includes('scenario') && (hasExport || !isQueue) && (
        <details open={problems.some((problem) => /--load(?!-as)/.test(problem))}>
          <summary>{hasExport ? 'How the export is read' : 'Try another load'}</summary>
          {field('load', hasExport ? 'x1.5 for growth' : 'x3, or 900m..2700m')}
          {hasExport && field('column', 'by its name')}
          {hasExport && field('replicas', 'their column, if the values are per pod')}
          {hasExport && field('unit', 'from its heading')}
          {hasExport && field('factor', '1')}
        </details>
      )}
    </div>
  )
}

function Findings() {
  const lint = reading.value?.lint
  if (!lint || (lint.autoscalers === 0 && lint.findings.length === 0)) return null
  return (
    <section class="findings card" aria-labelledby="findings-title">
      <h2 id="findings-title">
        {lint.findings.length === 0
          ? 'Lint finds nothing in your manifests'
          : `${counted(lint.findings.length, 'finding')} in your manifests`}
      </h2>
      <ul>
        {lint.findings.map(({ rule, severity, file, line, message, help }, index) => (
          <li key={index}>
            <span class="state" data-state={severity}>
              {severity}
            </span>
            <div>
              <p>
                <b>{capital(message)}.</b> {help && typeset(`${capital(help)}.`)}
              </p>
              <p class="why">
                {file}, line {line} · {rule}
              </p>
            </div>
          </li>
        ))}
      </ul>
    </section>
  )
}
