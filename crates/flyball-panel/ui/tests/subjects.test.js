// Each picture, slider and sentence is about what it names.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { test } from 'node:test'

import { PATIENCE, answered, give, more, set, shows, visit, words } from './browser.js'

/** @typedef {import('playwright-core').Page} Page */

const SHOP = fs.readFileSync(new URL('files/shop.yaml', import.meta.url), 'utf8')

test('each metric has its own slider, which names it', async () => {
  const metric = (/** @type {string} */ name) =>
    `  - {type: Resource, resource: {name: ${name}, target: {type: Utilization, averageUtilization: 70}}}\n`
  const text = SHOP.replace(/  metrics:[^]*/, `  metrics:\n${metric('memory')}${metric('cpu')}`)
  await visit('#service', async (page) => {
    await give(page, { 'shop.yaml': text.replace(/requests: \{/, '$&memory: 1Gi, ') })
    await shows(page, '.sentence', /the request on CPU/)
    await page.getByLabel('Target for CPU').fill('40')
    await shows(page, '.chart', /CPU, in percent.*target 40%/)
    assert.equal(await page.getByLabel('Target for memory').inputValue(), '70')
  })
})

test('the controls change the autoscaler in the chart, and periods are only compared if nothing else differs', async () => {
  await visit('#scenario=burst-3-and-15-seconds', async (page) => {
    await set(page, 'startup', 60)
    assert.equal(await page.locator('.takeaway').count(), 0)

    await page.getByLabel('Autoscaler').selectOption('fast')
    await shows(page, '.side', 'The controls change fast')
    await shows(page, '.sentence', /^“fast”/)
    assert.notEqual(await page.locator('#startup').inputValue(), '60')
    await set(page, 'startup', 60)
    await shows(page, '.takeaway', /with a sync every 3 s, and for .* with one every 15 s/)
  })

  await visit('#scenario=article-spike&pinned=1&period=3', async (page) => {
    await shows(page, '.takeaway', 'On average over')
    await set(page, 'startup', 5)
    assert.doesNotMatch(await words(page, '.top'), /On average over/)
  })
})

test('a load is for the autoscaler that the user chooses', async () => {
  await visit('#service', async (page) => {
    const load = 'seconds,cpu (cores)\n0,1\n600,3\n'
    await give(page, { 'shop.yaml': SHOP, 'cart.yaml': SHOP.replaceAll('shop', 'cart'), 'load.csv': load })
    await shows(page, '.files .notice', /choose one with “Autoscaler”/)
    await page.locator('.files select').selectOption('cart')
    await shows(page, '.which b', 'cart')
  })
})

test('the answer of a scenario is left out if the run contradicts it', async () => {
  const unlimited = JSON.stringify([{ type: 'Pods', value: 100, periodSeconds: 15 }])
  for (const [changes, claim] of /** @type {const} */ ([
    ['article-ramp&target=40', /late/],
    [`short-period-behavior&upPolicies=${unlimited}`, /may only double/],
    ['queue-from-zero&downWindow=0&duration=540', /back at zero/],
    ['flapping&window=900', /reverses/],
  ])) {
    await visit(`#scenario=${changes}`, async (page) => {
      assert.doesNotMatch(await words(page, '.top'), claim)
      await page.getByRole('button', { name: 'Reset all controls' }).click()
      await shows(page, '.takeaway', claim)
    })
  }
})

test('a filter or a zoom that has lost its subject hides nothing', async () => {
  await visit('#scenario=article-ramp&pinned=1&startup=5&zoom=400-500', async (page) => {
    await more(page)
    await page.locator('[data-hold=differences]').click()
    await page.getByRole('button', { name: 'Unpin' }).click()
    await page.locator('[data-hold=all][aria-pressed=true]').waitFor()
    assert.equal(await page.locator('.log tbody tr').count(), 41)

    await page.getByText('Periods and metrics').click()
    await set(page, 'duration', 300)
    await shows(page, '.chart', /0:00.*5:00/)
  })
})

test('the steps of a sync have short numbers, ages, and the reason of its row', async () => {
  await visit('#scenario=article-ramp&at=15', async (page) => {
    await more(page)
    await shows(page, '.steps', /15 s earlier.*decision: 4 → 4: at minReplicas/)
    assert.doesNotMatch(await words(page, '.steps'), /\d{5}|stabilization-window/)
  })
})

test('two costs that read the same have no difference', async () => {
  await visit('#scenario=article-ramp&pinned=1', async (page) => {
    await page.route('**/api/simulate', async (route) => {
      const answer = await (await route.fetch({ timeout: PATIENCE })).json()
      answer.outcomes[0].figures.pod_seconds = 4193
      answer.outcomes[0].other.pod_seconds = 4159
      await route.fulfill({ json: answer })
    })
    await set(page, 'target', 79)
    assert.equal(await words(page, '[data-headline=cost] .delta'), 'about the same')
  })
})

test('a picture that is saved while a run plays is whole', async () => {
  await visit('', async (page) => {
    await page.clock.install({ time: 0 })
    await page.clock.pauseAt(3_600_000)
    await page.getByRole('button', { name: 'Play' }).dispatchEvent('click')
    await page.locator('.chart [mask]').first().waitFor({ state: 'attached' })
    await page.getByRole('button', { name: 'Share' }).dispatchEvent('click')
    await answered(page)
    const save = page.locator('dialog button', { hasText: 'SVG' })
    const [saved] = await Promise.all([page.waitForEvent('download'), save.dispatchEvent('click')])
    assert.doesNotMatch(fs.readFileSync(await saved.path(), 'utf8'), / mask=/)
  })
})
