// The user's work survives Back, a reload, an error, another view and another scenario.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import path from 'node:path'
import { test } from 'node:test'

import {
  answered,
  editor,
  give,
  link,
  reload,
  set,
  shows,
  testBothPages,
  visit,
  words,
  write,
  written,
} from './browser.js'
import { root } from './program.js'

/** @typedef {import('playwright-core').Page} Page */

const RAMP = fs.readFileSync(path.join(root, 'scenarios/article-ramp.yaml'), 'utf8')
const SHOP = fs.readFileSync(new URL('files/shop.yaml', import.meta.url), 'utf8')
const MANIFESTS = `# Ask before you change this.\n${SHOP}`.replace(
  /( +)image: .*/,
  '$&\n$1env: [{name: MODE, value: fast}]',
)

/** @param {Page} page @param {string} view */
async function go(page, view) {
  await page.locator(`nav a[href="#${view}"]`).click()
  await page.locator(`main[data-view=${view}][aria-busy=false]`).waitFor()
}

/** @param {Page} page */
const controls = (page) => page.getByRole('button', { name: 'Controls', exact: true }).click()
/** @param {Page} page @param {string} name */
const valueOf = (page, name) => page.locator(`#${name}`).inputValue()

test('pasted manifests stay as they are, and the address only has a link to them', async () => {
  await visit('#experiment', async (page) => {
    await write(page, MANIFESTS)
    await page.waitForURL(/text=/)
    await go(page, 'understand')
    await page.goBack()
    assert.equal(await written(page), MANIFESTS)
    await reload(page)
    assert.equal(await written(page), MANIFESTS)
  })
})

test('a reload that overtakes a change of the address stays in the scene, and the same link opens again', async () => {
  const chosen = (/** @type {Page} */ page) => page.locator('#scenario option:checked').textContent()

  await visit('#experiment', async (page) => {
    await write(page, MANIFESTS)
    await page.evaluate(() => (location.hash = '#scenario=flapping&startup=7'))
    await page.waitForURL(/check=.*scenario=flapping/)
    const earlier = new URL(page.url()).hash
    const linked = await chosen(page)
    await page.locator('#scenario').selectOption('Your scenario')
    await page.waitForURL(/text=/)

    // This is what Chromium then loads.
    await page.evaluate((hash) => history.replaceState(null, '', hash), earlier)
    await reload(page)
    assert.equal(await chosen(page), 'Your scenario')
    await page.waitForURL(/text=/)

    await page.evaluate((hash) => (location.hash = hash), earlier)
    await page.locator('#scenario option:checked:not(:text-is("Your scenario"))').waitFor({ state: 'attached' })
    assert.equal(await chosen(page), linked)
  })
})

test('a mistake in the text or in the controls is still there after a reload', async () => {
  await visit('#experiment', async (page) => {
    await page.getByText('Replicas and pods').click()
    await set(page, 'max', 2)
    await reload(page)
    assert.equal(await valueOf(page, 'max'), '2')
    await shows(page, '.notice', /minReplicas/)

    const misspelled = RAMP.replace('maxReplicas', 'maxReplica')
    await write(page, misspelled)
    await reload(page)
    assert.equal(await written(page), misspelled)
    await shows(page, '.problems', /maxReplica/)
  })
})

test('a pinned run stays when the text is edited, also in a link', async () => {
  let address = ''
  await visit('#experiment', async (page) => {
    await page.getByRole('button', { name: 'Pin to compare' }).click()
    // A pinned run with other metrics can't judge this one.
    await write(page, fs.readFileSync(path.join(root, 'scenarios/burst-3-and-15-seconds.yaml'), 'utf8'))
    await shows(page, '.legend', 'pinned run, before your edit')
    await write(page, RAMP.replace('startup: 45s', 'startup: 5s'))
    await shows(page, '[data-headline=overload] .delta', '−50 s')
    address = await link(page)
  })
  await visit(new URL(address).hash, (page) => shows(page, '[data-headline=overload] .delta', '−50 s'))
})

test('a slider that moves during a syntax error keeps its value, and the last edit can be undone later', async () => {
  await visit('#experiment', async (page) => {
    await (await editor(page)).press('Control+Home')
    await page.keyboard.insertText('a: [\n')
    await page.locator('.problems li').waitFor()
    await controls(page)
    await set(page, 'startup', 150)
    await reload(page)

    await (await editor(page)).press('Control+z')
    await page.locator('.problems li').waitFor({ state: 'detached' })
    assert.equal(await written(page), RAMP.replace('startup: 45s', 'startup: 2m30s'))
    await controls(page)
    assert.equal(await valueOf(page, 'startup'), '150')
  })
})

test('another scenario, or a link, leaves the own text in the menu', async () => {
  await visit('#experiment', async (page) => {
    await write(page, MANIFESTS)
    await page.locator('#scenario').press('ArrowDown')
    assert.equal(await written(page), RAMP)
    await page.evaluate(() => (location.hash = '#scenario=article-spike&window=0'))
    await page.getByText('downscaleStabilization: 0s').waitFor()

    await page.locator('#scenario').selectOption('Your scenario')
    assert.equal(await written(page), MANIFESTS)
  })
})

test('the start-up time of a service stays when its files change, and is no longer called assumed', async () => {
  await visit('#service', async (page) => {
    await give(page, { 'shop.yaml': SHOP })
    await shows(page, '.read', /Pods start in/)
    await set(page, 'startup', 150)
    const stays = async () => {
      await answered(page)
      assert.equal(await valueOf(page, 'startup'), '150')
      assert.doesNotMatch(await words(page, '.read'), /pods start in/i)
    }
    await stays()

    await give(page, { 'load.csv': 'seconds,cpu (cores)\n0,1\n300,3\n600,3\n' })
    await stays()
    await page.getByText('How the export is read').click()
    await page.getByLabel('Load', { exact: true }).fill('x1.5')
    await page.keyboard.press('Tab')
    await stays()
    await reload(page)
    await stays()
  })
})

test('each step of the lesson is an entry of the history, and keeps its slider', async () => {
  await visit('', async (page) => {
    await set(page, 'replicas', 3)
    await page.getByRole('button', { name: 'Next' }).click()
    await set(page, 'target', 60)
    await page.getByRole('button', { name: 'Back' }).click()
    assert.equal(await valueOf(page, 'replicas'), '3')

    await page.goBack()
    assert.equal(await valueOf(page, 'target'), '60')
    await page.goBack()
    await shows(page, '.step h2', 'One pod fills up')
  })
})

/** What the user has done so far. @typedef {{ text: string, startup: number, isPinned: boolean }} Done */

/**
 * The things that a user does, in “Experiment” with the own scenario. Each returns there.
 *
 * @type {Record<string, (page: Page, done: Done, number: number) => Promise<unknown>>}
 */
const ACTIONS = {
  async comment(page, done, number) {
    await (await editor(page)).press('Control+End')
    await page.keyboard.insertText(`# note ${number}\n`)
    done.text += `# note ${number}\n`
  },
  async 'make or repair a mistake'(page, done) {
    const mistake = 'a: [\n'
    await (await editor(page)).press('Control+Home')
    const repairs = done.text.startsWith(mistake)
    if (repairs) for (const key of ['Shift+ArrowDown', 'Delete']) await page.keyboard.press(key)
    else await page.keyboard.insertText(mistake)
    done.text = repairs ? done.text.slice(mistake.length) : mistake + done.text
  },
  async slide(page, done, number) {
    await controls(page)
    await set(page, 'startup', (done.startup = 10 + number))
  },
  async pin(page, done) {
    if (done.text.startsWith('a:')) return
    await page.getByRole('button', { name: done.isPinned ? 'Unpin' : 'Pin to compare' }).click()
    done.isPinned = !done.isPinned
  },
  reload,
  async 'another view'(page, _, number) {
    await go(page, ['understand', 'why', 'service', 'live'][number % 4] ?? '')
    if (number % 3 === 0) await reload(page)
    await (number % 2 === 0 ? page.goBack() : go(page, 'experiment'))
  },
  async 'another scenario'(page, _, number) {
    if (number % 2 === 0) await page.locator('#scenario').selectOption('flapping')
    else await page.evaluate((seconds) => (location.hash = `#scenario=flapping&startup=${seconds}`), number)
    await page.locator('#scenario option:checked:not(:text-is("Your scenario"))').waitFor({ state: 'attached' })
    if (number % 3 === 0) await reload(page)
    await page.locator('#scenario').selectOption('Your scenario')
  },
}

const SEED = Number(process.env['SEED'] ?? 1)

testBothPages(`random edits, errors, navigations and reloads lose nothing (SEED=${SEED})`, 'web', async (at) => {
  let state = SEED
  const random = (/** @type {number} */ below) => (state = (state * 48_271) % 2_147_483_647) % below
  // Whether the text has the slider's value depends on whether it could be read when the slider moved.
  const withoutStartup = (/** @type {string} */ text) => text.replace(/startup: .*/, '')

  const look = async (/** @type {Page} */ page) => {
    const done = { text: `${RAMP}# mine\n`, startup: 45, isPinned: false }
    await write(page, done.text)
    const names = []
    for (let number = 0; number < 30; number++) {
      const [name, act] = Object.entries(ACTIONS)[random(Object.keys(ACTIONS).length)] ?? assert.fail()
      names.push(name)
      await act(page, done, number)
      await answered(page)

      assert.equal(withoutStartup(await written(page)), withoutStartup(done.text), names.join(', '))
      if (done.text.startsWith('a:')) continue
      await page.getByRole('button', { name: done.isPinned ? 'Unpin' : 'Pin to compare' }).waitFor()
      await controls(page)
      assert.equal(await valueOf(page, 'startup'), String(done.startup), names.join(', '))
    }
  }
  await visit('#experiment', look, { at })
})
