// Shares what is shown: as a link, a picture or a file. It also opens a link that was made by another copy of the web UI.

import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'

import { destination, fragment } from '../address'
import { IS_STATIC, reconnections, send } from '../engine'
import { download, toPng, toSvg } from '../picture'
import { autoscaler, hosting, isLive, question, scene } from '../state'
import { capital } from '../words'
import { Copy } from './Copy'
import { Dialog } from './Dialog'

export function Share({ close }: { close: () => void }) {
  return (
    <Dialog title="Share" close={close}>
      {isLive.value ? (
        <p class="why">Live decisions have no link. “Try other settings” makes a simulation of them, which has one.</p>
      ) : (
        <Link />
      )}
      {autoscaler.value && <Files />}
      <Open opened={close} />
    </Dialog>
  )
}

function Link() {
  const link = useSignal<string | Error | null>(null)
  const { page, isLocal } = destination()
  useEffect(() => {
    fragment().then(
      (found) => (link.value = page + found),
      (error: Error) => (link.value = error),
    )
  }, [reconnections.value])
  if (link.value === null) return <p class="why working">Making the link</p>
  if (link.value instanceof Error)
    return (
      <p class="notice" role="alert">
        {capital(link.value.message.replace(/\.?$/, '.'))}
      </p>
    )
  const { preset, text } = scene.value
  const isOwn = text !== '' || (preset !== null && preset === hosting.value.own)
  return (
    <>
      <div class="field">
        <input readOnly aria-label="Link" value={link.value} onFocus={(event) => event.currentTarget.select()} />
        <Copy text={link.value} label="Copy link" isPrimary />
      </div>
      <p class="why">
        {isOwn
          ? 'The link has the load, names, selectors, requests, probe times and the autoscaler’s settings. It has no images, environment or other parts of your manifests.'
          : autoscaler.value
            ? 'The link has the scenario and all your settings.'
            : 'The link opens this part of the web UI. It has nothing of what you pasted.'}
      </p>
      {isLocal && (
        <p class="notice mild">
          This link opens only on this machine. A colleague can paste it into any copy of the web UI, under “Share”. If
          your team hosts the web UI, name its address with{' '}
          <code>{IS_STATIC ? 'cargo xtask site URL' : 'flyball panel --page-url URL'}</code>.
        </p>
      )}
    </>
  )
}

function Files() {
  const failure = useSignal('')
  const pictures: [string, string, () => Promise<Blob | string>][] = [
    ['PNG', 'autoscaler.png', toPng],
    ['SVG', 'autoscaler.svg', async () => toSvg().text],
  ]
  const files: typeof pictures = [
    ['Scenario (YAML)', 'scenario.yaml', () => send('export/link', question())],
    ['Autoscaler (YAML)', 'hpa.yaml', () => send('export/hpa', question())],
    ['Syncs (CSV)', 'syncs.csv', () => send('export/csv', question())],
  ]
  const save = (name: string, made: Promise<Blob | string>) =>
    made.then(
      (content) => {
        failure.value = ''
        download(content, name)
      },
      (error: Error) => (failure.value = `${capital(error.message)}.`),
    )
  return (
    <>
      <h3>Save</h3>
      <div class="buttons">
        {[...pictures, ...(isLive.value ? [] : files)].map(([label, name, make]) => (
          <button type="button" key={name} onClick={() => save(name, make())}>
            {label}
          </button>
        ))}
      </div>
      {!isLive.value && (
        <p class="why">
          The scenario has the same fields as a link, and runs with <code>flyball simulate</code>. The autoscaler is
          your whole manifest.
        </p>
      )}
      <p role="alert" class="refused">
        {failure.value}
      </p>
    </>
  )
}

function Open({ opened }: { opened: () => void }) {
  const [link, isRefused] = [useSignal(''), useSignal(false)]
  const open = (event: Event) => {
    event.preventDefault()
    // Mail programs break long lines.
    const [, part] = link.value.replace(/\s/g, '').split('#')
    isRefused.value = !part
    if (!part) return
    location.hash = part
    opened()
  }
  return (
    <form onSubmit={open}>
      <h3>
        <label for="pasted-link">Open a link from another copy of the web UI</label>
      </h3>
      <div class="field">
        <input
          id="pasted-link"
          placeholder="Paste it here"
          onInput={(event) => (link.value = event.currentTarget.value)}
        />
        <button type="submit">Open</button>
      </div>
      <p role="alert" class="refused">
        {isRefused.value && 'This is not a Flyball link: it has no part after #.'}
      </p>
    </form>
  )
}
