// What people send to each other: links, pictures and files.

import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import fs from 'node:fs'
import path from 'node:path'
import { test } from 'node:test'
import { inflateRawSync } from 'node:zlib'

import { PLACES, answered, give, link, set, testBothPages, visit, words } from './browser.js'
import { end, panel, root } from './program.js'

/** @typedef {import('playwright-core').Page} Page */

const RAMP = fs.readFileSync(path.join(root, 'scenarios/article-ramp.yaml'), 'utf8')
const PRIVATE = RAMP.replace('image: example/web:1', '$&\n            env: [{name: PASSWORD, value: hunter2}]')

/** @param {string} address */
const carried = (address) =>
  inflateRawSync(Buffer.from(/text=([\w-]+)/.exec(address)?.[1] ?? '', 'base64url')).toString()

test('a link from the static page on disk opens the same picture on a web server and in the panel, and has nothing private', async () => {
  let [address, picture] = ['', '']
  const make = async (/** @type {Page} */ page) => {
    await give(page, { 'own.yaml': PRIVATE })
    await page.getByRole('button', { name: 'Pin to compare' }).click()
    await set(page, 'tolerance', 0.3)
    for (const key of ['End', 'ArrowLeft', '+']) await page.locator('.chart').press(key)
    picture = await words(page, '.picture')
    address = await link(page)
    await page.getByText('This link opens only on this machine').waitFor()
    await page.waitForFunction((wanted) => location.href === wanted, address)
  }
  await visit('#service', make, { at: PLACES.disk })
  assert.match(carried(address), /averageUtilization: 80/)
  assert.doesNotMatch(carried(address), /hunter2|PASSWORD|example\/web/)
  const same = async (/** @type {Page} */ page) => {
    await page.getByRole('button', { name: 'Unpin' }).waitFor()
    await answered(page)
    assert.equal(await words(page, '.picture'), picture)
  }
  const hosted = async (/** @type {Page} */ page) => {
    await same(page)
    assert((await link(page)).startsWith(`${PLACES.web}#check=`))
    assert.equal(await page.getByText('only on this machine').count(), 0)
    await page.getByRole('button', { name: 'Copy link' }).click()
    await page.getByRole('button', { name: 'Copied' }).waitFor()
  }
  await visit(new URL(address).hash, hosted, { at: PLACES.web })
  await visit('#why', async (page) => {
    await link(page)
    await page.getByLabel('Open a link').fill(address)
    await page.keyboard.press('Enter')
    await same(page)
  })
})

test('with the address of a hosted static page, the link of a file leads there and has its scenario', async () => {
  const own = await panel('--page-url', PLACES.web, path.join(root, 'scenarios/slow-jvm.yaml'))
  let [address, sentence] = ['', '']
  try {
    const make = async (/** @type {Page} */ page) => {
      sentence = await words(page, '.sentence')
      address = await link(page)
    }
    await visit('', make, { at: own.address.href })
  } finally {
    await end(own.child)
  }
  assert(address.startsWith(`${PLACES.web}#`) && carried(address).includes('workloads'), address)
  const look = async (/** @type {Page} */ page) => assert.equal(await words(page, '.sentence'), sentence)
  await visit(new URL(address).hash, look, { at: PLACES.web })
})

testBothPages('a load that is too large for a link says so', 'disk', async (at) => {
  const digits = (/** @type {number} */ at) => createHash('sha256').update(String(at)).digest().readUInt32BE()
  const points = Array.from({ length: 7000 }, (_, at) => [at, `${digits(at)}n`])
  const text = RAMP.replace(/cpu: .ramp.*/, `cpu: {points: ${JSON.stringify(points)}}`)
  const look = async (/** @type {Page} */ page) => {
    await give(page, { 'large.yaml': text })
    await page.getByRole('button', { name: 'Share' }).click()
    await page.getByText('too large for a link').waitFor()
  }
  await visit('#service', look, { at })
})

testBothPages('a damaged link says so, and stays in the address until something is set', 'web', async (at) => {
  const damaged = '#check=0badf00d&scenario=article-spike&tolerance=0.2'
  const look = async (/** @type {Page} */ page) => {
    const message = page.getByText('This link is damaged')
    await message.waitFor()
    assert.equal(await page.evaluate(() => location.hash), damaged)
    await set(page, 'replicas', 2)
    await message.waitFor({ state: 'detached' })
    await page.waitForFunction(() => location.hash.includes('&scenario=lesson-pod&replicas=2'))
    // A link may also be pasted into the address of an open page.
    await page.evaluate(() => (location.hash = '#scenario=article-sp'))
    await page.getByText('There is no scenario article-sp here').waitFor()
  }
  await visit(damaged, look, { at })
})

testBothPages('a link opens although the page was about to write its own address', 'web', async (at) => {
  const look = async (/** @type {Page} */ page) => {
    await page.evaluate(async () => {
      location.hash = '#why'
      await new Promise((done) => addEventListener('hashchange', done, { once: true }))
      // In a busy browser, the timer that writes the address runs after a link is opened and before that is reported.
      setTimeout(() => (location.hash = '#scenario=article-spike&tolerance=0.2'))
      for (const start = performance.now(); performance.now() - start < 500;);
    })
    await page.locator('main[data-view=experiment]').waitFor()
    assert.equal(await page.locator('#tolerance').inputValue(), '0.2')
  }
  await visit('#service', look, { at })
})

test('no saved file has the environment of the manifests', async () => {
  await visit('#service', async (page) => {
    await give(page, { 'own.yaml': PRIVATE })
    await link(page)
    const buttons = await page.locator('dialog .buttons button').all()
    assert.equal(buttons.length, 5)
    for (const button of buttons) {
      const [saved] = await Promise.all([page.waitForEvent('download'), button.click()])
      assert.doesNotMatch(fs.readFileSync(await saved.path(), 'utf8'), /hunter2|example\/web/)
    }
  })
})

testBothPages('what is shown can be saved', 'disk', async (at) => {
  const look = async (/** @type {Page} */ page) => {
    await link(page)
    for (const [name, wanted] of /** @type {const} */ ([
      ['Scenario (YAML)', /^controller:\n {2}tolerance: 0.2$/m],
      ['Autoscaler (YAML)', /^kind: HorizontalPodAutoscaler$/m],
      ['Syncs (CSV)', /^web,600,/m],
      ['SVG', /^<svg .*Above.*Load on each pod.*Overload.*<\/svg>$/s],
      ['PNG', /^.PNG/],
    ])) {
      const [saved] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name }).click()])
      assert.match(fs.readFileSync(await saved.path(), 'utf8').trim(), wanted)
      if (name.length === 3) await saved.saveAs(path.join(root, 'target/screenshots', saved.suggestedFilename()))
    }
  }
  await visit('#scenario=article-ramp&tolerance=0.2', look, { at })
})
