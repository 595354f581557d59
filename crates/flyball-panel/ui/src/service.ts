// The files of “My service”, and what the engine has made of them. Other files change the scenario, and leave the user's settings.

import { batch, computed, signal } from '@preact/signals'

import { type Given, Latest, type Reading } from './api'
import { ask, reconnections } from './engine'
import { checkSize, upload } from './files'
import { answer, baseText, busy, ofFiles, pinnedText, sceneIn, setScene, shown, view } from './state'
import { keep, work } from './work'

export const given = computed(() => work.value.service)
/** How often the files have changed. */
export const fileChanges = signal(0)
export const reading = signal<Reading | null>(null)
export const failure = signal<string | null>(null)

export const hasOnlyManifests = (found: Reading | null) => !!found?.roles.every((role) => role === 'manifests')

function take(found: Reading | null): void {
  const before = sceneIn('service')
  const hasNewLoad = hasOnlyManifests(reading.value) && found?.roles.includes('load')
  reading.value = found
  ofFiles.value = found && { preset: null, text: found.text ?? '', recorded: found.is_recorded }
  const text = baseText(sceneIn('service'))

  if (baseText(before) !== '' && baseText(before) !== text) {
    // The user's export replaces a shape that they had chosen for the traffic.
    const { traffic: _, ...others } = before.changes
    setScene('service', { ...before, changes: hasNewLoad ? others : before.changes, otherText: pinnedText(before) })
  }
  if (view.value !== 'service') return

  if (text === '') shown.value = answer.value = null
  busy.value = false
}

const requests = new Latest<Given, Reading | null>(
  async (question) => (question.files.length === 0 ? null : ask('service', question)),
  (found) => batch(() => take(found)),
  (error) => {
    failure.value = (error as Error).message
    busy.value = false
  },
  () => {},
)

export function give(part: Partial<Given>): void {
  keep({ service: part.files?.length === 0 ? { files: [] } : { ...given.value, ...part } })
  fileChanges.value++
  busy.value = true
  void readFiles()
}

/** Adds files. One with the name of an earlier one replaces it. */
export async function add(contents: [string, Blob | string][]): Promise<void> {
  try {
    const added = await Promise.all(contents.map(([name, content]) => upload(name, content)))
    const others = given.value.files.filter((old) => added.every(({ name }) => name !== old.name))
    give({ files: checkSize([...others, ...added]) })
  } catch (error) {
    failure.value = (error as Error).message
  }
}

export async function readFiles(): Promise<void> {
  failure.value = null
  await requests.ask(given.value)
}

reconnections.subscribe(() => failure.peek() !== null && void readFiles())
