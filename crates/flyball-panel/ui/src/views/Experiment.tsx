// Any scenario with all controls, or as text.

import { computed, signal } from '@preact/signals'

import { EXPERIMENTS, SLIDERS, TRAFFIC } from '../controls'
import { Better } from '../parts/Better'
import { ChoiceControl, Controls } from '../parts/Controls'
import { Manifest } from '../parts/Manifest'
import { Picture } from '../parts/Picture'
import { Sliders } from '../parts/Slider'
import { LESSON_PRESETS } from '../lesson/scenarios'
import { remedy } from '../remedy'
import { answer, isOwn, isPhone, open, presets, scene, shown, shownText } from '../state'
import { TITLES } from '../titles'

const isText = signal(false)

export function Experiment() {
  const problems = answer.value?.problems.length ?? 0
  const side = (
    <>
      <div class="tabs" role="group" aria-label="Change settings with">
        <button type="button" aria-pressed={!isText.value} onClick={() => (isText.value = false)}>
          Controls
        </button>
        <button type="button" aria-pressed={isText.value} onClick={() => (isText.value = true)}>
          Text
          {problems > 0 && <span class="count bad">{problems}</span>}
        </button>
      </div>
      {isText.value ? <Manifest /> : <AllControls />}
    </>
  )
  const lead = (
    <>
      <h1 class="unseen">Experiment with a scenario</h1>
      <Scenarios />
    </>
  )
  return (
    <div class={isText.value && !isPhone.value ? 'wide-side' : ''}>
      <Picture lead={lead} side={side}>
        <Better />
      </Picture>
    </div>
  )
}

/** Chosen once for each scenario, so that the sliders keep their order while one of them moves. */
const firstSlider = computed(() => {
  const found = shownText.value !== '' && isOwn.value && shown.peek()
  return found ? remedy(found) : null
})

export function AllControls() {
  const first = firstSlider.value
  const others = Object.values(SLIDERS).filter((of) => of !== first)
  return (
    <>
      {(shown.value?.run?.workloads.length ?? 0) > 1 && <p class="why">The controls change the first workload.</p>}
      <Sliders all={first ? [first, ...others] : others} remedy={first} />
      <ChoiceControl of={TRAFFIC} />
      <Controls without={first?.name} />
    </>
  )
}

function Scenarios() {
  const { preset } = scene.value
  const hasTitle = (name: string) => Object.values(TITLES).some((titles) => name in titles)
  const isOfLesson = (name: string) => LESSON_PRESETS.some((one) => one.name === name)
  const untitled = presets.value.filter(({ name }) => !hasTitle(name) && (name === preset || !isOfLesson(name)))
  return (
    <div class="scenario">
      <label for="scenario">Scenario</label>
      <select
        id="scenario"
        value={preset ?? ''}
        onChange={(event) => {
          const [name = '', experiment] = event.currentTarget.value.split('#')
          const chosen = EXPERIMENTS[Number(experiment)]
          open(name, experiment === undefined || !chosen ? {} : { profile: 'fraction', ...chosen.changes })
        }}
      >
        {preset === null && <option value="">Your own</option>}
        {untitled.map(({ name }) => (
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
        <optgroup label="One setting at a time">
          {EXPERIMENTS.map(({ name, scenario }, index) => (
            <option key={name} value={`${scenario}#${index}`}>
              {name}
            </option>
          ))}
        </optgroup>
      </select>
    </div>
  )
}
