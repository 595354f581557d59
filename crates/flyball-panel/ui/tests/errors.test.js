// An error names its line, in the page's own words, and goes when its cause does.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import path from 'node:path'
import { test } from 'node:test'

import { PHONE, answered, editor, give, reload, set, shows, testBothPages, visit, words, write } from './browser.js'
import { end, panel, quietPort, root } from './program.js'

/** @typedef {import('playwright-core').Page} Page */

const RAMP = fs.readFileSync(path.join(root, 'scenarios/article-ramp.yaml'), 'utf8')
const SHOP = fs.readFileSync(new URL('files/shop.yaml', import.meta.url), 'utf8')

test('a mistake is reported at its line, without the names of types', async () => {
  await visit('#experiment', async (page) => {
    for (const [text, wrong, why] of /** @type {const} */ ([
      [RAMP.replace(/(scaleTargetRef.*)web/, '$1wbe'), 'wbe', /correct its kind, name/],
      [RAMP.replace('startup: 45s', 'startup: 2 minuts'), 'minuts', /is not a time/],
      [RAMP.replace('controller: {}', 'controller: {tolerance: 20%}'), '20%}', /expected a number.*0.2 for 20%/],
      [RAMP.replace('controller: {}', 'controller: {tolerance: 20}'), '20}', /write 0.2 for 20%/],
      [RAMP.replace('controller: {}', 'controller: fast'), 'fast', /expected fields/],
      [SHOP.replace(/cpu: "1"/, 'cpu: lots'), 'lots', /quantit/],
    ])) {
      await write(page, text)
      await shows(page, '.problems', why)
      const line = text.split('\n').findLastIndex((one) => one.includes(wrong)) + 1
      assert.match(await words(page, '.problems'), new RegExp(`^Line ${line} `))
      assert.match(await words(page, '.notice'), new RegExp(`in line ${line}:`))
      assert.doesNotMatch(await words(page, '.problems'), /enum|struct|f64/)
    }
  })
})

test('messages name the fields of the page, and no flags', async () => {
  await visit('#service', async (page) => {
    await give(page, { 'shop.yaml': SHOP })
    assert.doesNotMatch(await words(page, 'main'), /--\w/)
    await give(page, { 'README.md': '# Shop\n\nIt sells things.\n' })
    await shows(page, '.files .notice', /^README.md/)
    await give(page, { 'README.md': 'seconds,one,two\n0,1,2\n60,2,3\n' })
    await shows(page, '.files .notice', /“Column”/)
    assert.doesNotMatch(await words(page, 'main'), /--\w/)

    await page.getByRole('link', { name: /^Why/ }).click()
    await page
      .getByRole('textbox')
      .fill('NAME REFERENCE TARGETS MINPODS MAXPODS REPLICAS AGE\nweb Deployment/web cpu: 20%/70% 2 12 8 3h\n')
    await shows(page, '.next', /aste .* here/)
    assert.doesNotMatch(await words(page, '.answers'), /explain -f/)
  })
})

test('an export with two readings asks for one, and the answer stays', async () => {
  await visit('#service', async (page) => {
    await give(page, { 'shop.yaml': SHOP, 'load.csv': 'time,cpu (cores)\n00:00,1\n00:30,3\n01:00,3\n01:30,2\n' })
    await shows(page, '.files .notice', /can mean .* or .*; choose “hh:mm” or “mm:ss”/)
    assert.doesNotMatch(await words(page, 'main'), /--\w/)

    await page.getByLabel('mm:ss').check()
    await shows(page, '.read', /one every 30 s/)
    await reload(page)
    await page.getByLabel('mm:ss').click()
    await page.getByLabel('hh:mm').check()
    await shows(page, '.read', /one every 30 min/)
  })
})

test('a week with a sample every 15 s is simulated, and larger files get the limit', async () => {
  const rows = Array.from({ length: 40_320 }, (_, index) => {
    const time = new Date(Date.UTC(2026, 2, 2) + index * 15_000).toISOString()
    return `${time},${(2 + Math.sin(index / 900) + (index % 7) / 100).toFixed(3)}\n`
  })
  await visit('#service', async (page) => {
    await give(page, { 'shop.yaml': SHOP, 'week.csv': `time,cpu (cores)\n${rows.join('')}` })
    await shows(page, '.sentence', /Your service .* pod-hours/)
    assert.deepEqual(await page.locator('.notice').allTextContents(), [])

    const buffer = Buffer.alloc(15.5 * 2 ** 20, '1')
    await page.locator('input[type=file]').setInputFiles({ name: 'year.csv', mimeType: 'text/csv', buffer })
    await shows(page, '.files .notice', 'The web UI takes up to 16 MiB')
  })
})

test('a server that has stopped is named as the cause, until it is back', async (context) => {
  const port = await quietPort()
  let server = await panel('--port', port)
  context.after(() => end(server.child))

  const look = async (/** @type {Page} */ page) => {
    // The page fetches its editor when it needs it.
    await editor(page)
    await end(server.child)
    await write(page, `${RAMP}# mine\n`)
    await page.getByRole('button', { name: 'Share' }).click()
    await shows(page, 'dialog .notice', 'does not answer')

    server = await panel('--port', port)
    await page.getByRole('textbox', { name: 'Link', exact: true }).waitFor()
    await page.getByText('does not answer').waitFor({ state: 'detached' })
  }
  await visit('#experiment', look, { at: server.address.href, isDown: () => true })
})

/** Whether nothing covers the middle of an element. @param {import('playwright-core').Locator} locator */
const isUncovered = (locator) =>
  locator.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect()
    const tree = /** @type {Document} */ (element.getRootNode())
    return element.contains(tree.elementFromPoint(x + Math.min(width, 80) / 2, y + height / 2))
  })

testBothPages('on a phone, nothing covers the line of an error, or the controls', 'disk', async (at) => {
  const look = async (/** @type {Page} */ page) => {
    await page.locator('.moment').waitFor()
    const tabs = page.getByRole('button', { name: 'Controls', exact: true })
    await tabs.evaluate((element) => element.scrollIntoView({ block: 'end' }))
    assert(await isUncovered(tabs))
    await set(page, 'startup', 5)

    await write(page, RAMP.replace('duration: 10m', 'duration: long'))
    await page.getByRole('button', { name: /^Line/ }).click()
    await answered(page)
    assert(await isUncovered(page.locator('.cm-activeLine')))
  }
  await visit('#scenario=article-ramp&at=120', look, { ...PHONE, at })
})
