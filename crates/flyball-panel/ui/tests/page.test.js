// What the page is, whatever it shows: a picture of the answers, for everybody.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { test } from 'node:test'

import {
  PATIENCE,
  PHONE,
  PLACES,
  answered,
  curved,
  figure,
  give,
  line,
  more,
  set,
  shows,
  testBothPages,
  visit,
  words,
} from './browser.js'

test('answers are shown as they come', async () => {
  await visit('#experiment', async (page) => {
    await more(page)
    await page.route('**/api/simulate', async (route) => {
      const answer = await (await route.fetch({ timeout: PATIENCE })).json()
      const [found] = answer.run.autoscalers
      Object.assign(found.figures, {
        seconds_above_target: 7,
        peak_percent: 3.5,
        max_replicas: 5000,
      })
      Object.assign(found.syncs[1], {
        from: 70,
        to: 70,
        ratio: 9.5,
        reporting: 8,
        existing: 2,
        asked: 1,
        hold: 'new-hold',
      })
      await route.fulfill({ json: answer })
    })
    await set(page, 'target', 70)
    assert.equal(await figure(page, 'seconds_above_target'), '7')
    assert.equal(await figure(page, 'peak_percent'), '3.5')
    assert.equal(await figure(page, 'max_replicas'), '5000')
    assert.deepEqual((await line(page, '0:15')).toSpliced(1, 1), ['70', '9.5', '8/2', '1', 'new-hold'])
    assert.equal(await page.locator('[data-hold=new-hold] b').textContent(), '1')
  })
})

test('the manifest and the controls keep in step, and errors are shown in place', async () => {
  await visit('#experiment', async (page) => {
    await set(page, 'tolerance', 0.25)
    await page.getByRole('button', { name: 'Text', exact: true }).click()
    const text = page.getByRole('textbox', { name: 'Scenario in YAML' })
    await page.getByText('tolerance: 0.25').waitFor()
    await text.click()
    await page.keyboard.press('Control+End')
    await page.keyboard.type('\n')
    await page.keyboard.press('Home')
    await page.keyboard.insertText('      behavior: {scaleDown: {stabilizationWindowSeconds: 9000}}')
    const problem = page.locator('.problems li')
    await problem.waitFor()
    assert.match((await problem.textContent()) ?? '', /^Line 3\d.*stabilizationWindowSeconds.*3600/)
    await page.getByText('The chart shows the last valid run').waitFor()
    await page.keyboard.press('Backspace')
    await page.keyboard.press('Backspace')
    await page.keyboard.press('Backspace')
    await page.keyboard.insertText('}}')
    await problem.waitFor({ state: 'detached' })
    await page.getByRole('button', { name: 'Controls', exact: true }).click()
    await page.getByText('behavior', { exact: true }).first().click()
    await page.getByText('behavior of the manifest applies').waitFor()
    assert.equal(await page.locator('#downWindow').inputValue(), '900')
    assert.equal(await page.locator('#tolerance').inputValue(), '0.25')
  })
})

test('a number out of range is refused at its field, and typing is not disturbed', async () => {
  await visit('#scenario=article-ramp', async (page) => {
    await more(page)
    await page.getByText('Replicas and pods').click()
    const field = page.locator('#min')
    const refusal = page.locator('.control', { has: field }).getByRole('alert')
    const type = async (/** @type {string} */ text) => {
      await field.press('Control+A')
      await field.press('Delete')
      await field.pressSequentially(text)
    }
    await type('-3')
    assert.match((await refusal.textContent()) ?? '', /smallest value is 0/)
    assert.equal(await field.getAttribute('aria-invalid'), 'true')
    await field.blur()
    assert.equal(await field.inputValue(), '-3')
    await type('6')
    await refusal.waitFor({ state: 'detached' })
    await answered(page)
    assert.match((await line(page, '0:00'))[0] ?? '', /6$/)
    // The engine refuses what only two fields together make wrong.
    await page.locator('#max').fill('5')
    await page
      .locator('.control', { has: page.locator('#max') })
      .getByText('minReplicas')
      .waitFor()
    // An empty field gives the value back to the scenario.
    await type('')
    assert.equal(await field.inputValue(), '')
    await field.blur()
    await answered(page)
    assert.equal(await field.inputValue(), '4')
  })
})

test('pointing at a dot shows its reason, its numbers, and what would have changed it', async () => {
  await visit('#scenario=article-ramp', async (page) => {
    const surface = page.locator('.surface')
    const { width = 0 } = (await surface.boundingBox()) ?? {}
    const at = async (/** @type {number} */ second) => {
      await surface.hover({ position: { x: (second / 600) * width + 2, y: 60 } })
      return words(page, '.moment')
    }
    assert.match(
      await at(120),
      /^2:00 Stays at 4 replicas: within the tolerance. 84% measured ÷ 80% target = 1.05. .* above 88% .* below 5%, it would recommend 5.$/,
    )
    assert.match(await at(135), /^2:15 Scales up from 4 to 5 replicas.* more than 12.5%, it would have stayed at 4.$/)
    await set(page, 'tolerance', 0.13)
    assert.match(await at(135), /^2:15 Stays at 4 replicas/)
    await set(page, 'tolerance', 0.04)
    assert.match(await at(120), /^2:00 Scales up from 4 to 5 replicas/)
  })
})

test('a pause is named as the cause, and no window or policy is blamed', async () => {
  await visit('#service', async (page) => {
    await give(page, { 'paused.yaml': fs.readFileSync(new URL('files/paused-scenario.yaml', import.meta.url)) })
    await shows(page, '.causes', 'because the autoscaler was paused')

    await more(page)
    await page.getByRole('button', { name: '1:30', exact: true }).click()
    await shows(page, '.moment', /1:30 Stays at 4 replicas: paused.*Without the pause, it would have 8 replicas/)
    assert.doesNotMatch(await words(page, '.picture'), /window or policy|limit on the scaling rate/)
  })
})

test('a sync has the same reason in the chart and in the list', async () => {
  await visit('#scenario=article-ramp&at=15', async (page) => {
    await more(page)
    assert.match(await words(page, '.moment'), /Stays at 4 replicas: at minReplicas/)
    assert.equal((await line(page, '0:15')).at(-1), 'at minReplicas')
  })
})

test('each built-in scenario is offered as a question', async () => {
  await visit('#experiment', async (page) => {
    for (const title of await page.locator('#scenario option').allTextContents()) assert.match(title, /\?$/)
  })
})

test('a pinned run stays, and the figures have the difference', async () => {
  await visit('#scenario=article-spike', async (page) => {
    await page.getByRole('button', { name: 'Pin to compare' }).click()
    await set(page, 'window', 0)
    assert.equal(await words(page, '[data-headline=cost] .delta'), '−0.67')
    await page.getByRole('button', { name: 'Unpin' }).click()
    await page.locator('.delta').first().waitFor({ state: 'detached' })
  })
})

test('a control without an effect is disabled and says why', async () => {
  await visit('#scenario=external-every-3-seconds', async (page) => {
    assert(await page.locator('#period').isDisabled())
    assert.match(await words(page, '#period-why'), /has its own sync period/)
    assert(await page.locator('#traffic').isDisabled())
    await curved(page)
    assert.equal(await page.locator('.curve').count(), 4)
  })
})

test('the target of a queue has a slider, whose range stays while it moves', async () => {
  await visit('#scenario=burst-3-and-15-seconds', async (page) => {
    const cost = await words(page, '[data-headline=cost]')
    await set(page, 'externalTarget', 20)

    assert.notEqual(await words(page, '[data-headline=cost]'), cost)
    assert.equal(await page.locator('#externalTarget').getAttribute('max'), '20')
  })
})

testBothPages('on a phone, the chart stays in view while any slider moves', 'disk', async (at) => {
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    const first = await page.locator('#target').boundingBox()
    assert(first && first.y < PHONE.viewport.height, `the first slider is at ${first?.y}`)
    for (const slider of await page.locator('input[type=range]').all()) {
      await slider.evaluate((element) => element.scrollIntoView({ block: 'end' }))
      const line = await page.locator('.chart').innerHTML()
      await slider.tap({ position: { x: 30, y: 15 } })
      await answered(page)
      const [chart, control] = [await page.locator('.chart').boundingBox(), await slider.boundingBox()]
      assert(chart && control && chart.y >= 0 && chart.y + chart.height <= control.y)
      assert.notEqual(await page.locator('.chart').innerHTML(), line)
    }
  }
  await visit('#scenario=article-spike', look, { ...PHONE, at })
})

test('on a phone, the summary of a service is not cut off', async () => {
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    await give(page, { 'shop.yaml': fs.readFileSync(new URL('files/shop.yaml', import.meta.url)) })
    await shows(page, '.which span', 'Scales up')
    assert(await page.locator('.which span').evaluate((span) => span.scrollWidth <= span.clientWidth))
  }
  await visit('#service', look, PHONE)
})

testBothPages('everything can be done with the keyboard', 'disk', async (at) => {
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    /** @param {string} selector */
    const tabTo = async (selector, key = 'Tab') => {
      for (let tabs = 0; tabs < 60; tabs++) {
        await page.keyboard.press(key)
        if (await page.evaluate((wanted) => document.activeElement?.matches(wanted), selector)) return
      }
      assert.fail(`the Tab key does not reach ${selector}`)
    }
    await tabTo('.step .primary')
    await page.keyboard.press('Enter')
    await page.locator('.step h2:focus').waitFor()
    await tabTo('#tolerance')
    await page.keyboard.press('End')
    await answered(page)
    assert.match(await words(page, '.sentence'), /because of the tolerance/)
    assert.equal(await page.locator('#tolerance').inputValue(), '0.5')
    await tabTo('.chart')
    for (const [key, time] of [
      ['ArrowRight', '1:45'],
      ['End', '5:00'],
      ['ArrowLeft', '4:45'],
    ]) {
      await page.keyboard.press(key ?? '')
      assert.equal(await words(page, '.moment time'), time)
    }
    await page.keyboard.press('+')
    await page.getByRole('button', { name: 'Whole run' }).waitFor()
    await tabTo('.actions > button:last-child', 'Shift+Tab')
    await page.keyboard.press('Enter')
    await page.getByRole('dialog').waitFor()
    await page.keyboard.press('Escape')
    await page.locator('.actions > button:last-child:focus').waitFor()
  }
  await visit('#step=3', look, { at })
})

test('the page is served with a policy that lets nothing in', async () => {
  const response = await fetch(PLACES.panel)
  const policy = response.headers.get('content-security-policy') ?? ''
  assert.match(policy, /default-src 'none'/)
  assert.doesNotMatch(policy, /unsafe|https?:/)
})

test('each scenario answers the question in its title, and that of the KEP shows both periods', async () => {
  await visit('#scenario=burst-3-and-15-seconds', async (page) => {
    await shows(page, '.takeaway', /for 15 s with a sync every 15 s, and for 7 s with one every 3 s/)
    await shows(page, '.legend', 'a sync every 3 s')

    const names = await page
      .locator('#scenario optgroup:not(:last-child) option')
      .evaluateAll((all) => all.map((one) => one.getAttribute('value') ?? ''))
    assert(names.length > 15)
    // A week takes long to simulate.
    for (const name of names.filter((name) => !name.endsWith('-week'))) {
      await page.locator('#scenario').selectOption(name)
      await answered(page)
      assert.match(await words(page, '.takeaway'), /\d/, name)
    }
  })
})
