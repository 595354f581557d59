// Any scenario with all controls, or as text.

import { computed } from '@preact/signals'
import type { ComponentChildren } from 'preact'

import { EXPERIMENTS, SLIDERS, TRAFFIC, targetSlider } from '../controls'
import { Assumed } from '../parts/Assumed'
import { Better } from '../parts/Better'
import { ChoiceControl, Controls, ResetAll } from '../parts/Controls'
import { Manifest } from '../parts/Manifest'
import { Picture } from '../parts/Picture'
import { Sliders } from '../parts/Slider'
import { LESSON_PRESETS } from '../lesson/scenarios'
import { remedy } from '../remedy'
import { isSame } from '../scene'
import {
  answer,
  autoscaler,
  change,
  enter,
  isKnown,
  isOwn,
  isPhone,
  outcome,
  place,
  presets,
  scene,
  sceneIn,
  sceneNames,
  shown,
  shownText,
  value,
} from '../state'
import { TITLES } from '../titles'
import { keep, work } from '../work'

const isText = computed(() => work.value.isText)

export function Experiment() {
  const problems = answer.value?.problems.length ?? 0
  const description = shown.value?.description
  const side = (
    <>
      <div class="tabs" role="group" aria-label="Change settings with">
        <button type="button" aria-pressed={!isText.value} onClick={() => keep({ isText: false })}>
          Controls
        </button>
        <button type="button" aria-pressed={isText.value} onClick={() => keep({ isText: true })}>
          Text
          {problems > 0 && <span class="count bad">{problems}</span>}
        </button>
      </div>
      {isText.value ? <Manifest /> : <AllControls>{isPhone.value && <Arithmetic />}</AllControls>}
    </>
  )
  const lead = (
    <>
      <h1 class="unseen">Experiment with a scenario</h1>
      <Scenarios />
      {!isPhone.value && <Arithmetic />}
    </>
  )
  return (
    <div class={isText.value && !isPhone.value ? 'wide-side' : ''}>
      <Picture lead={lead} side={side} isSideLarge={isText.value}>
        {isOwn.value && <Assumed understood={description ? [description] : []} />}
        <Better />
      </Picture>
    </div>
  )
}

const firstSlider = computed(() =>
  isOwn.value && scene.value.autoscaler === 0 && remedy.value?.text === shownText.value ? remedy.value.slider : null,
)

/** `children` come right after the sliders. */
export function AllControls({ children }: { children?: ComponentChildren }) {
  const first = firstSlider.value
  const { targets = [] } = answer.value?.targets.length ? answer.value : (shown.value ?? {})
  const own = targets[outcome.value?.workload ?? 0] ?? []
  const { target, ...rest } = SLIDERS
  const others = [...(own.length > 0 ? own.map(targetSlider) : [target]), ...Object.values(rest)].filter(
    (of) => of !== first,
  )
  return (
    <>
      {targets.length > 1 && (
        <p class="why">
          The controls change <b>{autoscaler.value?.name}</b>. The controller’s flags, such as its sync period, apply to
          all autoscalers.
        </p>
      )}
      <Sliders all={first ? [first, ...others] : others} remedy={first} />
      {children}
      <ChoiceControl of={TRAFFIC} />
      <Controls without={first?.name} />
      <ResetAll />
    </>
  )
}

/** The menu can change the arithmetic, and with it the result. Then this control is not only in a closed section. */
function Arithmetic() {
  if (value('profile') !== 'fraction') return null
  return (
    <div class="arithmetic">
      <label>
        <input type="checkbox" checked onChange={() => change('profile', 'upstream')} />
        Exact fractions, unlike Kubernetes
      </label>
      <small class="why">
        Kubernetes rounds the load down to a whole percent. That can move a scale-up, and change the result a lot.
      </small>
    </div>
  )
}

/** Each entry is a scene of its own, which stays as the user left it. */
function Scenarios() {
  const hasTitle = (name: string) => Object.values(TITLES).some((titles) => name in titles)
  const isOfLesson = (name: string) => LESSON_PRESETS.some((one) => one.name === name)
  const isOffered = (name: string) => hasTitle(name) || EXPERIMENTS.some((one) => one.name === name)
  const ofCommand = presets.value.map(({ name }) => name).filter((name) => !isOfLesson(name))
  const own = sceneNames.value.filter((name) => isKnown(sceneIn('experiment', name)))
  const untitled = [...new Set([...ofCommand, ...own])].filter((name) => !isOffered(name))
  // An experiment's title names its settings.
  const title = ({ name, changes }: (typeof EXPERIMENTS)[number]) =>
    isSame(sceneIn('experiment', name).changes, changes) ? name : `${name} (changed)`
  return (
    <div class="scenario">
      <label for="scenario">Scenario</label>
      <select
        id="scenario"
        value={place.value.name}
        onChange={(event) => enter('experiment', event.currentTarget.value)}
      >
        {untitled.map((name) => (
          <option key={name}>{name}</option>
        ))}
        {Object.entries(TITLES).map(([topic, titles]) => (
          <optgroup key={topic} label={topic}>
            {Object.entries(titles).map(([name, title]) => (
              <option key={name} value={name}>
                {title}
              </option>
            ))}
          </optgroup>
        ))}
        <optgroup label="One setting at a time, with exact fractions">
          {EXPERIMENTS.map((one) => (
            <option key={one.name} value={one.name}>
              {title(one)}
            </option>
          ))}
        </optgroup>
      </select>
    </div>
  )
}
