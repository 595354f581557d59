// The article that the panel comes from, from top to bottom: its experiments are made with the controls, and what it publishes is read off the page.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import path from 'node:path'
import { test } from 'node:test'

import { PLACES, answered, figure, line, more, set, visit, words } from './browser.js'
import { root } from './program.js'

const FIGURES = {
  seconds_above_target: 'seconds_above_target',
  peak_utilization: 'peak_percent',
  pod_seconds: 'pod_seconds',
  scaling_actions: 'scaling_actions',
  max_replicas: 'max_replicas',
  final_replicas: 'final_replicas',
}

/** @type {Record<string, { parameters: Record<string, any>, expected: Record<string, any> }>} */
const published = JSON.parse(fs.readFileSync(path.join(root, 'fixtures/panel/figures.json'), 'utf8'))

/** @param {import('playwright-core').Page} page @param {string} hold */
async function held(page, hold) {
  const button = page.locator(`.filters [data-hold=${hold}] b`)
  return (await button.count()) > 0 ? Number(await button.textContent()) : 0
}

for (const [place, profile] of /** @type {const} */ ([
  ['disk', 'fraction'],
  ['web', 'upstream'],
  ['panel', 'upstream-1.32'],
])) {
  test(`each experiment has its figures with the arithmetic ${profile}, from ${place}`, async () => {
    const look = async (/** @type {import('playwright-core').Page} */ page) => {
      await more(page)
      await page.getByText('Controller rules').click()
      await set(page, 'profile', profile)
      for (const [name, { parameters, expected }] of Object.entries(published)) {
        await page.getByRole('button', { name: 'Reset all controls' }).click()
        await set(page, 'profile', profile)
        for (const [parameter, value] of Object.entries(parameters)) {
          if (parameter === 'count_missing') await set(page, 'missing', value ? 'count' : 'ignore')
          else await set(page, parameter, value)
        }
        const wanted = expected[profile]
        for (const [theirs, ours] of Object.entries(FIGURES)) {
          assert.equal(await figure(page, ours), String(wanted[theirs]), `${name}: ${theirs}`)
        }
        const [whole, ...parts] = (await words(page, '.causes')).split(/[:,]/).map(seconds)
        const headline = seconds(await words(page, '.sentence'))
        assert.equal(whole, headline, name)
        // A single cause has “all of it”.
        assert(parts.length < 2 || parts.reduce((sum, part) => sum + part, 0) === whole, name)
      }
    }
    await visit('#experiment', look, { at: PLACES[place] })
  })
}

/** The time in a part of the sentence. @param {string} text */
function seconds(text) {
  return Number(/(\d+) min/.exec(text)?.[1] ?? 0) * 60 + Number(/(\d+) s\b/.exec(text)?.[1] ?? 0)
}

test('an experiment of the menu differs from the same slider only by a control that is in view', async () => {
  await visit('#experiment', async (page) => {
    const menu = page.locator('#scenario')
    const exact = page.getByRole('checkbox', { name: 'Exact fractions' })
    const aboveTarget = () => figure(page, 'seconds_above_target')
    await more(page)
    await set(page, 'tolerance', 0.3)
    assert.equal(await aboveTarget(), '249')
    assert.equal(await exact.count(), 0)

    await menu.selectOption({ label: 'Ramp: a tolerance of 30%?' })
    await answered(page)
    assert.equal(await aboveTarget(), '490')
    assert.equal(await menu.inputValue(), 'Ramp: a tolerance of 30%?')
    assert(await exact.isChecked())

    await exact.click()
    await answered(page)
    assert.equal(await aboveTarget(), '249')
    assert.match(await words(page, '#scenario option:checked'), /\(changed\)$/)
  })
})

test('the log of the ramp says what the article reads in it', async () => {
  await visit('#scenario=article-ramp&profile=fraction', async (page) => {
    await more(page)
    assert.deepEqual(await line(page, '1:45'), ['4', '78%', '0.975', '4/4', '4', 'within the tolerance'])
    assert.deepEqual(await line(page, '2:00'), ['4', '84%', '1.05', '4/4', '5', 'within the tolerance'])
    assert.deepEqual(await line(page, '2:15'), ['4 → 5', '90%', '1.125', '4/4', '5', 'scales up'])
    assert.equal(await held(page, 'inside-tolerance'), 19)
    assert.equal(await held(page, 'inside-tolerance-after-refill'), 10)
  })
})

test('the log of the spike says what the article reads in it', async () => {
  const silent = 'waits for new pods (within the tolerance)'
  await visit('#scenario=article-spike&profile=fraction', async (page) => {
    await more(page)
    assert.deepEqual(await line(page, '1:30'), ['12', '240%', '3 → 1', '4/12', '12', silent])
    assert.deepEqual(await line(page, '1:45'), ['12', '120%', '1.5 → 1', '8/12', '12', silent])
    await page.getByRole('button', { name: '1:30', exact: true }).click()
    const pods = page.getByRole('list', { name: 'Pods' }).locator('li')
    await pods.first().waitFor()
    assert.deepEqual(await pods.allTextContents(), [
      '4 ready, 1 h old: counted with 2.4 of 1 requested',
      '4 starting, 30 s old: no metrics yet',
      '4 starting, 15 s old: no metrics yet',
    ])
    assert.equal((await line(page, '8:45'))[0], '12')
    assert.equal((await line(page, '9:00'))[0], '12 → 4')
    await set(page, 'window', 0)
    await set(page, 'startup', 240)
    assert.deepEqual((await line(page, '4:00')).slice(0, 4), ['12', '60%', '0.75 → 1.083', '4/12'])
  })
})
