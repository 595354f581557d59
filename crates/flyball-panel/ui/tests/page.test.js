// What the page is, whatever it shows: a picture of the answers, for everybody, that can be shared.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { createRequire } from 'node:module'
import { test } from 'node:test'

import { PATIENCE, address, answered, figure, line, set, visit } from './browser.js'

const axe = fs.readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

test('answers are shown as they come', async () => {
  await visit('', async (page) => {
    await page.route('**/api/simulate', async (route) => {
      const answer = await (await route.fetch({ timeout: PATIENCE })).json()
      const [found] = answer.run.autoscalers
      Object.assign(found.figures, {
        seconds_above_target: 7,
        peak_percent: 3.5,
        max_replicas: 5000,
        holds: { 'new-hold': 99 },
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
    assert.equal(await page.locator('[data-hold=new-hold] b').textContent(), '99')
  })
})

test('an address restores what is set, compared, opened and zoomed', async () => {
  let shared = ''
  const seen = async (/** @type {import('playwright-core').Page} */ page) => {
    // The charts get their ticks once the browser has laid the page out, which it does before the second frame from now.
    await page.evaluate(() => new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn))))
    return [await page.locator('main').innerText(), await page.locator('.controls').innerText()]
  }
  /** @type {string[]} */
  let before = []
  await visit('', async (page) => {
    await set(page, 'tolerance', 0.3)
    await page.getByRole('button', { name: 'Pin to compare' }).click()
    await set(page, 'traffic', 'spike')
    await page.getByText('behavior', { exact: true }).last().click()
    await set(page, 'downWindow', 60)
    await page.getByRole('button', { name: '4:00', exact: true }).click()
    await page.getByRole('button', { name: 'Zoom in' }).click()
    await page.locator('.steps li').first().waitFor()
    await page.mouse.move(0, 0)
    const zoomed = await page.waitForFunction(() => location.hash.includes('zoom') && location.hash)
    shared = String(await zoomed.jsonValue())
    before = await seen(page)
  })
  await visit(shared, async (page) => {
    await page.locator('.steps li').first().waitFor()
    assert.deepEqual(await seen(page), before)
  })
})

test('the manifest and the controls keep in step, and errors are shown in place', async () => {
  await visit('', async (page) => {
    await set(page, 'tolerance', 0.25)
    await page.getByRole('button', { name: 'Manifest', exact: true }).click()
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
    await page.getByText('The charts show the last valid run').waitFor()
    await page.keyboard.press('Backspace')
    await page.keyboard.press('Backspace')
    await page.keyboard.press('Backspace')
    await page.keyboard.insertText('}}')
    await problem.waitFor({ state: 'detached' })
    await page.getByRole('button', { name: 'Controls' }).click()
    await page.getByText('behavior of the manifest applies').waitFor()
    assert.equal(await page.locator('#downWindow').inputValue(), '900')
    assert.equal(await page.locator('#tolerance').inputValue(), '0.25')
  })
})

test('what is shown can be taken away', async () => {
  await visit('#scenario=article-ramp&tolerance=0.2', async (page) => {
    for (const [name, wanted] of /** @type {const} */ ([
      ['Scenario (YAML)', /^controller:\n {2}tolerance: 0.2$/m],
      ['Autoscaler manifest', /^kind: HorizontalPodAutoscaler$/m],
      ['Syncs (CSV)', /^web,600,/m],
      ['Charts (SVG)', /^<svg .*demand.*<\/svg>$/s],
    ])) {
      await page.getByText('Export').click()
      const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name }).click()])
      assert.match(fs.readFileSync(await download.path(), 'utf8').trim(), wanted)
    }
  })
})

test('a damaged link says so, and stays in the address until something is set', async () => {
  const damaged = '#check=0badf00d&scenario=article-spike&tolerance=0.2'
  await visit(damaged, async (page) => {
    const message = page.getByText('This link is damaged')
    await message.waitFor()
    assert.equal(await page.evaluate(() => location.hash), damaged)
    await set(page, 'target', 70)
    await message.waitFor({ state: 'detached' })
    await page.waitForFunction(() => location.hash.endsWith('&scenario=article-ramp&target=70'))
    // A link may also be pasted into the address of an open page.
    await page.evaluate(() => (location.hash = '#scenario=article-sp'))
    await page.getByText('There is no scenario article-sp here').waitFor()
  })
})

test('a click in any chart shows the reason of that sync without scrolling', async () => {
  await visit('#scenario=article-ramp', async (page) => {
    for (const [chart, minute, text] of /** @type {const} */ ([
      ['demand', 2.4, '2:15 web 4 -> 5'],
      ['utilization', 2.1, '2:00 web stays at 4: inside-tolerance'],
      ['replicas', 9, '9:00 web stays at 9'],
    ])) {
      const pointer = page.locator(`svg[data-chart=${chart}] .pointer`)
      const { width = 0 } = (await pointer.boundingBox()) ?? {}
      await pointer.click({ position: { x: (minute / 10) * width, y: 30 } })
      const reason = page.locator('.reason', { hasText: text })
      await reason.waitFor()
      const { y = 0, height = 0 } = (await reason.boundingBox()) ?? {}
      assert(y > 0 && y + height <= 900, `the reason is at ${y}`)
    }
    await page.getByRole('button', { name: 'All steps' }).click()
    assert.equal(await page.evaluate(() => document.activeElement?.textContent), '9:00')
  })
})

test('a number out of range is refused at its field, and typing is not disturbed', async () => {
  await visit('#scenario=article-ramp', async (page) => {
    await page.getByText('Size and pods').click()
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
    // The server refuses what only two fields together make wrong.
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

test('on a phone, the charts come first, and then the settings', async () => {
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    const chart = await page.locator('svg[data-chart=demand]').boundingBox()
    assert(chart && chart.y + chart.height < 844, 'the first chart is not in sight')
    const order = await page
      .locator('main :is(.charts, .settings, .figures, .log)')
      .evaluateAll((parts) => parts.map((part) => part.classList[0]))
    assert.deepEqual(order, ['charts', 'settings', 'figures', 'log'])
  }
  await visit('#scenario=article-ramp', look, { viewport: { width: 390, height: 844 } })
})

test('everything can be done with the keyboard', async () => {
  await visit('', async (page) => {
    /** @param {string} selector */
    const tabTo = async (selector) => {
      for (let tabs = 0; tabs < 100; tabs++) {
        await page.keyboard.press('Tab')
        if (await page.evaluate((wanted) => document.activeElement?.matches(wanted), selector)) return
      }
      assert.fail(`the Tab key does not reach ${selector}`)
    }
    await tabTo('#tolerance')
    for (let steps = 0; steps < 20; steps++) await page.keyboard.press('ArrowRight')
    await answered(page)
    assert.equal(await figure(page, 'scaling_actions'), '2')
    await tabTo('#instant')
    await page.keyboard.press('ArrowRight')
    await page.locator('.steps li').first().waitFor()
    await tabTo('.log tbody button[aria-expanded=true]')
    await page.keyboard.press('Enter')
    await page.locator('.steps').waitFor({ state: 'detached' })
  })
})

test('axe finds nothing to complain about', async () => {
  for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
    const look = async (/** @type {import('playwright-core').Page} */ page) => {
      await page.locator('.steps li').first().waitFor()
      await page.getByRole('button', { name: 'Find better settings' }).click()
      await page.getByRole('radio', { name: 'advised' }).waitFor()
      for (const details of await page.locator('.controls details, .as-table, .better details').all()) {
        await details.locator('summary').click()
      }
      for (const side of ['Controls', 'Manifest']) {
        await page.getByRole('button', { name: side, exact: true }).click()
        if (side === 'Manifest') await page.getByRole('textbox', { name: 'Scenario in YAML' }).waitFor()
        await page.evaluate(axe)
        const found = await page.evaluate(async () => {
          // @ts-expect-error axe is there since the line before.
          const { violations } = await globalThis.axe.run()
          return violations.map((/** @type {any} */ one) => [
            one.id,
            one.nodes.map((/** @type {any} */ node) => [node.html, node.failureSummary]),
          ])
        })
        assert.deepEqual(found, [], JSON.stringify(found, null, 1))
      }
    }
    await visit(
      '#scenario=article-spike&pinned=1&window=0&at=240&upPolicies=[{"type":"Pods","value":4,"periodSeconds":60}]',
      look,
      { colorScheme },
    )
  }
})

test('the page is served with a policy that lets nothing in', async () => {
  const response = await fetch(address)
  const policy = response.headers.get('content-security-policy') ?? ''
  assert.match(policy, /default-src 'none'/)
  assert.doesNotMatch(policy, /unsafe|https?:/)
})
