// The lesson: one step at a time, next to the picture that shows it.

import { useEffect, useRef } from 'preact/hooks'

import { STEPS, type Step } from '../lesson/steps'
import { Icon } from '../parts/Icon'
import { Picture } from '../parts/Picture'
import { Sliders } from '../parts/Slider'
import { cursor, enter, result, scene, shows, step } from '../state'

/** Each step is an entry of the browser's history, and keeps its sliders. */
function go(number: number): void {
  if (number === scene.value.step) return
  cursor.value = null
  history.pushState(null, '', `#step=${number}`)
  enter('understand', String(number))
}

export function Understand() {
  const number = scene.value.step
  if (!step.value || number === null) return null
  return (
    <Picture
      lead={
        <>
          <Text step={step.value} number={number} />
          <Task step={step.value} />
        </>
      }
      side={<BackAndNext number={number} />}
      action={null}
    />
  )
}

function Text({ step, number }: { step: Step; number: number }) {
  const [heading, isFirst] = [useRef<HTMLHeadingElement>(null), useRef(true)]
  useEffect(() => {
    if (!isFirst.current) {
      heading.current?.focus({ preventScroll: true })
      scrollTo(0, 0)
    }
    isFirst.current = false
  }, [number])
  return (
    <div class="step">
      <h1>Why does Kubernetes scale so late?</h1>
      <ol class="progress" aria-label="Steps">
        {STEPS.map(({ title }, index) => (
          <li key={title}>
            <button
              type="button"
              title={title}
              aria-label={`${index + 1}: ${title}`}
              aria-current={index + 1 === number ? 'step' : undefined}
              onClick={() => go(index + 1)}
            >
              {index + 1}
            </button>
          </li>
        ))}
      </ol>
      <h2 ref={heading} tabIndex={-1}>
        {step.title}
      </h2>
      {step.text.map((words) => (
        <p key={words}>{words}</p>
      ))}
    </div>
  )
}

function Task({ step }: { step: Step }) {
  const isSolved = !!result.value && !!step.isSolved?.(result.value)
  return (
    <div class={isSolved ? 'task card solved' : 'task card'}>
      <p>{step.task}</p>
      <div role="status">{isSolved && <b class="badge">Solved</b>}</div>
      <Sliders all={step.sliders} hasCurves={shows('everything')} />
    </div>
  )
}

function BackAndNext({ number }: { number: number }) {
  return (
    <div class="step">
      <div class="buttons">
        {number > 1 && (
          <button type="button" onClick={() => go(number - 1)}>
            Back
          </button>
        )}
        {number < STEPS.length ? (
          <button type="button" class="primary" onClick={() => go(number + 1)}>
            Next <Icon name="next" />
          </button>
        ) : (
          <a class="button primary" href="#service">
            Try your own service <Icon name="next" />
          </a>
        )}
      </div>
    </div>
  )
}
