// What the page shows: the view, its scene from the user's work, the latest answer for that, and the cursor.

import { batch, computed, effect, signal } from '@preact/signals'

import { type About, type Answer, type Changes, type Json, Latest, type Preset, type Question } from './api'
import { EXPERIMENTS, keyIn } from './controls'
import { ask, reconnections } from './engine'
import { chooseRemedy } from './remedy'
import { playhead } from './lesson/playback'
import { type Layer, STEPS, hasLayer, sceneOf } from './lesson/steps'
import { FIRST, type Scene, isSame } from './scene'
import { TWO_PERIODS } from './titles'
import { keep, work } from './work'

export const VIEWS = {
  understand: 'Understand',
  why: 'Why did it not scale?',
  service: 'My service',
  live: 'Live',
  experiment: 'Experiment',
}
export type View = keyof typeof VIEWS

export const view = signal<View>('understand')
/** Whether the page shows a running controller, and not a simulation. */
export const isLive = computed(() => view.value === 'live')
export const presets = signal<Preset[]>([])
export const hosting = signal<About>({ address: null, own: null, recorded: false, is_service: false })
const scenes = computed(() => work.value.scenes)
const opened = computed(() => work.value.opened)
/** The scenario that was made of the files of “My service”. It is derived, and so no part of the work. */
export const ofFiles = signal<Pick<Scene, 'preset' | 'text' | 'recorded'> | null>(null)
/** The scene as the user has set it. */
export const ownScene = computed(() => sceneIn(view.value))
/** The view and the name of its scene. */
export const place = computed(() => ({ view: view.value, name: nameIn(view.value) }))

/** Settings that a search has found, and the user's own at that time. They are only looked at, and go when those change. */
const previewed = signal<{ of: string; changes: Changes } | null>(null)
export const ownQuestion = computed(() =>
  JSON.stringify([view.value, index.value, question({ ...ownScene.value, other: null, otherText: null })]),
)
export const preview = computed(() => (previewed.value?.of === ownQuestion.value ? previewed.value.changes : null))
/** The scene that is shown. A preview is compared with the user's own settings. */
export const scene = computed((): Scene => {
  const own = ownScene.value
  return preview.value ? { ...own, changes: preview.value, other: own.changes, otherText: null } : own
})
/** The scene of a view that has nothing to simulate. */
export const NOTHING: Scene = { ...FIRST, preset: null }
export const answer = signal<Answer | null>(null)
/** The request that `answer` is for, as in `asked`. */
export const answered = signal<string | null>(null)
/** An error message of the engine, after which the chart may be old. */
export const trouble = signal<string | null>(null)
/** Why the page does not show what its address has. */
export const unopened = signal<string | null>(null)
/** Whether the page waits for an answer. */
export const busy = signal(true)
/** The second under the pointer. */
export const cursor = signal<number | null>(null)

/** The order of the elements depends on it, and not only their places: the Tab key and screen readers follow it. The styles have the same width. */
const phone = matchMedia('(max-width: 860px)')
export const isPhone = signal(phone.matches)
phone.addEventListener('change', () => (isPhone.value = phone.matches))

/** The last answer with a run, which is still shown while the scenario has problems. */
export const shown = signal<Answer | null>(null)
const index = computed(() => ownScene.value.autoscaler)
export const autoscaler = computed(() => shown.value?.run?.autoscalers[index.value])
export const workload = computed(() => shown.value?.run?.workloads[autoscaler.value?.workload ?? -1])
export const difference = computed(() => shown.value?.differences[index.value])
export const outcome = computed(() => shown.value?.outcomes[index.value])

/** What the autoscaler is compared with: itself in the pinned run, or else the other one of a scenario that compares two. */
export const compared = computed(() => {
  const { run, other: pinned, outcomes } = shown.value ?? {}
  if (pinned) {
    return { run: pinned, index: index.value, figures: outcome.value?.other, means: outcome.value?.means?.other }
  }
  if (!run || scene.value.preset !== TWO_PERIODS) return undefined

  const second = outcomes?.[1 - index.value]
  return { run, index: 1 - index.value, figures: second?.figures, means: second?.means?.figures }
})
export const other = computed(() => compared.value?.run.autoscalers[compared.value.index])
export const otherWorkload = computed(() => compared.value?.run.workloads[other.value?.workload ?? -1])

/** The scenario that `shown` belongs to, before the controls change it. */
export const shownText = signal('')
/** The shown autoscaler and its outcome; null until the chosen scenario has been simulated. */
export const result = computed(() =>
  autoscaler.value && outcome.value && shownText.value === baseText(scene.value)
    ? { scaler: autoscaler.value, outcome: outcome.value }
    : null,
)
/** Whether the scenario is the user's own, and not a built-in one. */
export const isOwn = computed(() => scene.value.preset === null || scene.value.preset === hosting.value.own)

/** The step of the lesson, if that is shown. */
export const step = computed(() => STEPS[(scene.value.step ?? 0) - 1])
export const shows = (layer: Layer) => hasLayer(scene.value.step, layer)
/** The second that the picture marks and explains. */
export const focus = computed(
  () =>
    playhead.value ?? cursor.value ?? scene.value.at ?? (result.value && step.value?.second?.(result.value)) ?? null,
)

/** The scenario before the controls change it. */
export function baseText(of: Scene): string {
  if (of.preset === null) return of.text
  return presets.value.find((preset) => preset.name === of.preset)?.text ?? ''
}

export function question(of: Scene = scene.value): Question {
  return { text: baseText(of), changes: of.changes, other: of.other, otherText: of.otherText, recorded: of.recorded }
}

/** The name under which a control changes the shown autoscaler. */
export const keyOf = (name: string) => keyIn(shown.value, index.value, name)
export const setting = (name: string) => answer.value?.controls[keyOf(name)]
export const isChanged = (name: string) => keyOf(name) in ownScene.value.changes

/** The value of a control. A changed one is shown before the engine has answered. */
export function value(name: string): Json | undefined {
  return scene.value.changes[keyOf(name)] ?? setting(name)?.value
}

export function move(part: Partial<Scene>): void {
  batch(() => {
    setScene(view.value, { ...ownScene.value, ...part })
    unopened.value = null
    if (part.changes) previewed.value = null
  })
}

/** Two controls for the same window, as a flag and in the manifest. The one that was changed last applies. */
const SAME: Record<string, string> = { window: 'downWindow', downWindow: 'window' }

/** Sets a control; `undefined` sets it back to the value of the scenario. */
export function change(name: string, value: Json | undefined): void {
  const { [keyOf(name)]: _, [keyOf(SAME[name] ?? name)]: _same, ...changes } = ownScene.value.changes
  move({ changes: value === undefined ? changes : { ...changes, [keyOf(name)]: value } })
}

/** Shows other settings, without changing the user's; null ends that. */
export function showPreview(changes: Changes | null): void {
  previewed.value = changes && { of: ownQuestion.value, changes }
}

/** The text that a pinned run keeps when the scene gets another one. */
export const pinnedText = (of: Scene) => of.other && (of.otherText ?? baseText(of))

/** Uses a text as the scenario. It has the changes `written` already. An edited preset becomes a scene of its own. */
export function edit(text: string, written: Changes, history: unknown): void {
  const own = ownScene.value
  const unwritten = Object.entries(own.changes).filter(([name, value]) => written[name] !== value)
  const name = own.preset === null ? nameIn('experiment') : freeName('Your scenario')
  batch(() => {
    setScene(
      'experiment',
      { ...own, preset: null, text, changes: Object.fromEntries(unwritten), otherText: pinnedText(own) },
      name,
    )
    keep({ opened: { ...opened.value, experiment: name }, edits: { ...work.value.edits, [name]: history } })
    unopened.value = null
  })
}

/** The names of the scenes that the user has in “Experiment”. */
export const sceneNames = computed(() => Object.keys(scenes.value.experiment ?? {}))

function freeName(start: string): string {
  let name = start
  for (let number = 2; sceneNames.value.includes(name); number++) name = `${start} ${number}`
  return name
}

/** Opens a scene from elsewhere in “Experiment”. It replaces none of the user's, and is called `title` unless its preset is free. */
export function receive(title: string, next: Scene): void {
  const same = sceneNames.value.find((name) => isSame(sceneIn('experiment', name), next))
  const isFree = next.preset !== null && !sceneNames.value.includes(next.preset)
  enter('experiment', same ?? (isFree ? next.preset : null) ?? freeName(title), next)
}

function sceneFor(preset: string): Scene {
  return { ...FIRST, preset, recorded: preset === hosting.value.own && hosting.value.recorded }
}

function firstName(of: View): string {
  if (of === 'experiment') return hosting.value.own ?? FIRST.preset ?? ''
  return of === 'understand' ? '1' : ''
}

/** A scene until the user changes it. */
export function firstScene(of: View, name = firstName(of)): Scene {
  const { own, is_service: isService } = hosting.value
  switch (of) {
    case 'understand':
      return sceneOf(Number(name))
    case 'experiment': {
      const experiment = EXPERIMENTS.find((one) => one.name === name)
      return { ...sceneFor(experiment?.scenario ?? name), changes: experiment?.changes ?? {} }
    }
    case 'service':
      return own !== null && isService ? sceneFor(own) : NOTHING
    case 'why':
    case 'live':
      return NOTHING
  }
}

/** Whether its scenario is here. The server may have been started again with other files. */
export const isKnown = ({ preset }: Scene) => preset === null || presets.value.some(({ name }) => name === preset)

function nameIn(of: View): string {
  const name = opened.value[of]
  return name !== undefined && isKnown(sceneIn(of, name)) ? name : firstName(of)
}

export function sceneIn(of: View, name = nameIn(of)): Scene {
  const first = firstScene(of, name)
  const own = scenes.value[of]?.[name] ?? first
  return of === 'service' ? { ...own, preset: first.preset, recorded: first.recorded, ...ofFiles.value } : own
}

export function setScene(of: View, next: Scene, name = nameIn(of)): void {
  const own = of === 'service' ? { ...next, text: '' } : next
  keep({ scenes: { ...scenes.value, [of]: { ...scenes.value[of], [name]: own } } })
}

/** Whether `shown` belongs to a scene that has been left. */
let isShownLeft = false

/** Goes to a scene of a view, by default as the user left it. */
export function enter(next: View, name = nameIn(next), nextScene?: Scene): void {
  batch(() => {
    if (next !== view.value) {
      shown.value = answer.value = answered.value = trouble.value = cursor.value = null
      shownText.value = ''
    }
    isShownLeft ||= name !== nameIn(next)
    view.value = next
    unopened.value = null
    if (nextScene) setScene(next, nextScene, name)
    keep({ opened: { ...opened.value, [next]: name } })
  })
}

const simulation = new Latest<string, [string, View, Question, Answer]>(
  async (request) => {
    const [asker, question] = JSON.parse(request) as [View, Question]
    busy.value = true
    const found = await ask<Answer>('simulate', question)
    if (isOwn.peek()) await chooseRemedy(question, found)
    return [request, asker, question, found]
  },
  ([request, asker, { text }, found]) =>
    batch(() => {
      if (asker !== view.value) return
      answer.value = found
      answered.value = request
      // A changed scenario may have fewer autoscalers.
      if (found.run && index.value > 0 && !found.run.autoscalers[index.value]) move({ autoscaler: 0 })
      if (found.run) [shown.value, shownText.value] = [found, text]
      else if (isShownLeft) shown.value = null
      isShownLeft &&= request !== asked.value
      trouble.value = null
    }),
  (error) => (trouble.value = (error as Error).message),
  () => (busy.value = false),
)

/** What there is to simulate, as a text: zooming and opening a sync need no new simulation. */
export const asked = computed(() => {
  const now = question()
  return now.text === '' && view.value !== 'experiment' ? null : JSON.stringify([view.value, now])
})

/** From now on, each change is simulated. */
export function simulateChanges(): void {
  effect(() => {
    void reconnections.value
    if (asked.value === null) busy.value = false
    else void simulation.ask(asked.value)
  })
}
