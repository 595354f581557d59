// The controls. Each shows the value that applies, and can be set back to that of the scenario.

import { useSignal } from '@preact/signals'
import type { ComponentChildren } from 'preact'

import type { Json } from '../api'
import { type Choice, type Control, type Count, GROUPS, type Group, type Policies } from '../controls'
import { isSame } from '../scene'
import { autoscaler, change, firstScene, isChanged, keyOf, move, ownScene, place, setting, value } from '../state'
import { text } from '../words'
import { Icon } from './Icon'
import { NumberField } from './NumberField'

/** The other controls, in groups that are closed at first. `without` names one that is a slider now. */
export function Controls({ without }: { without: string | undefined }) {
  return (
    <div class="controls">
      {GROUPS.map((group) => (
        <Section
          key={group.name}
          group={{ ...group, controls: group.controls.filter(({ name }) => name !== without) }}
        />
      ))}
    </div>
  )
}

function control(of: Control) {
  switch (of.kind) {
    case 'count':
      return <CountControl key={of.name} of={of} />
    case 'choice':
      return <ChoiceControl key={of.name} of={of} />
    case 'policies':
      return <PoliciesControl key={of.name} of={of} />
  }
}

/** Open if somebody has opened it, or if one of its controls is changed. */
function Section({ group }: { group: Group }) {
  const isOpen = useSignal(false)
  const changed = group.controls.filter((of) => isChanged(of.name)).length
  return (
    <details open={isOpen.value || changed > 0} onToggle={(event) => (isOpen.value = event.currentTarget.open)}>
      <summary>
        {group.title}
        {changed > 0 && <span class="count">{changed} changed</span>}
      </summary>
      {group.name === 'behavior' && <InForce />}
      {group.why && <p class="why">{group.why}</p>}
      {group.controls.map(control)}
    </details>
  )
}

/** Whether only the controller's flags apply, or `behavior` as well. */
function InForce() {
  const found = autoscaler.value
  if (!found) return null
  if (!found.has_behavior) {
    return (
      <p class="in-force">
        <code>behavior</code> is not set, so the controller’s flags apply.
      </p>
    )
  }
  return (
    <p class="in-force">
      <code>behavior</code> of the manifest applies, and the controller’s flags for fields that it does not have.{' '}
      <button type="button" class="link" onClick={withoutBehavior}>
        Remove it
      </button>
    </p>
  )
}

function withoutBehavior() {
  const names = GROUPS.find((group) => group.name === 'behavior')?.controls.map((of) => keyOf(of.name)) ?? []
  const rest = Object.entries(ownScene.value.changes).filter(([name]) => !names.includes(name))
  move({ changes: { ...Object.fromEntries(rest), [keyOf('behavior')]: null } })
}

function Row({ of, children }: { of: Control; children: ComponentChildren }) {
  const { idle, problem } = setting(of.name) ?? {}
  const why = idle ?? of.why
  return (
    <fieldset class={`control ${of.kind}`} disabled={idle !== undefined}>
      <label for={of.name}>{of.label}</label>
      <Reset of={of} />
      {children}
      {problem && <small class="refused">{problem}</small>}
      {why && <small class="why">{why}</small>}
    </fieldset>
  )
}

/** Sets a changed control back. */
export function Reset({ of }: { of: { name: string; label: string } }) {
  if (!isChanged(of.name)) return null
  return (
    <button
      type="button"
      class="icon"
      aria-label={`${of.label}: as in the scenario`}
      title="As in the scenario"
      onClick={() => change(of.name, undefined)}
    >
      <Icon name="undo" />
    </button>
  )
}

/** Sets all controls back. `children` come before the button. */
export function ResetAll({ children }: { children?: ComponentChildren }) {
  const { changes } = firstScene(place.value.view, place.value.name)
  if (isSame(changes, ownScene.value.changes)) return null
  return (
    <p class="why">
      {children}{' '}
      <button type="button" class="link" onClick={() => move({ changes })}>
        Reset all controls
      </button>
    </p>
  )
}

function CountControl({ of }: { of: Count }) {
  return (
    <Row of={of}>
      <NumberField
        id={of.name}
        limits={of}
        unit={of.unit}
        value={text(value(of.name))}
        placeholder={of.unset ?? ''}
        isOptional
        take={(typed) => change(of.name, typed)}
      />
    </Row>
  )
}

export function ChoiceControl({ of }: { of: Choice }) {
  const now = value(of.name)
  const isKnown = of.options.some(([name]) => name === now)
  return (
    <Row of={of}>
      <select
        id={of.name}
        value={isKnown ? String(now) : ''}
        onChange={(event) => change(of.name, event.currentTarget.value || undefined)}
      >
        {!isKnown && <option value="">{of.name === 'traffic' ? 'as in the scenario' : 'not set'}</option>}
        {of.options.map(([name, label]) => (
          <option key={name} value={name}>
            {label}
          </option>
        ))}
      </select>
    </Row>
  )
}

interface Policy {
  type: string
  value: number
  periodSeconds: number
}

const POLICY: Policy = { type: 'Pods', value: 4, periodSeconds: 60 }

function PoliciesControl({ of }: { of: Policies }) {
  const listed = value(of.name)
  const idle = setting(of.name)?.idle
  const policies = (Array.isArray(listed) ? listed : []) as unknown as Policy[]
  const put = (changed: Policy[]) => change(of.name, changed.length > 0 ? (changed as unknown as Json) : undefined)
  const set = (index: number, part: Partial<Policy>) =>
    put(policies.map((policy, at) => (at === index ? { ...policy, ...part } : policy)))
  const number = (index: number, field: 'value' | 'periodSeconds', label: string) => (
    <NumberField
      id={`${of.name}-${index}-${field}`}
      label={`${of.label}, ${index + 1}: ${label}`}
      limits={{ min: 1, max: field === 'value' ? 10000 : 1800, step: 1 }}
      value={text(policies[index]?.[field])}
      take={(typed) => set(index, { [field]: typed })}
    />
  )
  return (
    <fieldset class="control policies" aria-label={of.label} disabled={idle !== undefined}>
      <span class="label">{of.label}</span>
      {policies.map((policy, index) => (
        <div class="policy" key={index}>
          {number(index, 'value', 'amount')}
          <select
            aria-label={`${of.label}, ${index + 1}: unit`}
            value={policy.type}
            onChange={(event) => set(index, { type: event.currentTarget.value })}
          >
            <option value="Pods">pods</option>
            <option value="Percent">percent</option>
          </select>
          <span>in</span>
          {number(index, 'periodSeconds', 'seconds')}
          <span>s</span>
          <button
            type="button"
            class="icon"
            aria-label={`${of.label}, ${index + 1}: remove it`}
            onClick={() => put(policies.filter((_, at) => at !== index))}
          >
            <Icon name="close" />
          </button>
        </div>
      ))}
      <button type="button" class="link" onClick={() => put([...policies, POLICY])}>
        Add a policy
      </button>
      {idle && <small class="why">{idle}</small>}
    </fieldset>
  )
}
