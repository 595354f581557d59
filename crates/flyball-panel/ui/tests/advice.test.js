// The page gives the advice of `flyball tune`, with the CLI's server and with WebAssembly.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { after, test } from 'node:test'

import { answered, give, link, shows, testBothPages, visit, words } from './browser.js'
import { end, panel, printed } from './program.js'

/** @typedef {import('playwright-core').Page} Page */

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'flyball-'))
after(() => fs.rmSync(folder, { recursive: true }))

const SHOP = fs.readFileSync(new URL('files/shop.yaml', import.meta.url), 'utf8')
const IDLE = SHOP.replace('replicas: 4', 'replicas: 14').replace('minReplicas: 2', 'minReplicas: 14')
const BUDGET = `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop}
spec: {minAvailable: 13, selector: {matchLabels: {app: shop}}}
`

/** A load that needs few pods, with a sample each hour. @param {number} hours @param {(hour: number) => number} [replicas] */
function load(hours, replicas) {
  const rows = Array.from({ length: hours + 1 }, (_, hour) =>
    [1_772_409_600 + 3600 * hour, (2 + Math.sin(hour / 4)).toFixed(2), ...(replicas ? [replicas(hour)] : [])].join(),
  )
  return `time,cpu (cores)${replicas ? ',replicas' : ''}\n${rows.join('\n')}\n`
}

/** Each has something that only the files show, and not their scenario. @type {Record<string, Record<string, string>>} */
const CASES = {
  'idle pods': { 'shop.yaml': IDLE, 'load.csv': load(25) },
  'a budget': { 'shop.yaml': IDLE, 'budget.yaml': BUDGET, 'load.csv': load(25) },
  'recorded replicas': { 'shop.yaml': IDLE, 'load.csv': load(25, (hour) => (hour < 5 ? 28 : 14)) },
}

/** Writes the files, and returns the arguments for them. @param {Record<string, string>} files */
function argumentsFor(files) {
  return Object.entries(files).flatMap(([name, text]) => {
    fs.writeFileSync(path.join(folder, name), text)
    return [...(name.endsWith('.csv') ? ['--load'] : []), path.join(folder, name)]
  })
}

/** @param {string[]} words */
const tuned = (...words) => JSON.parse(printed('tune', ...words, '-o', 'json').split('\n')[0] ?? '').advice

/** Searches, and returns the verdict that the page has got. @param {Page} page */
async function searched(page) {
  await page.evaluate(() => {
    const parse = JSON.parse
    JSON.parse = (text) => {
      const value = parse(text)
      if (value?.found) Object.assign(window, { verdict: value.found.verdict })
      return value
    }
  })
  await page.getByRole('button', { name: /Find better settings|Search again/ }).click()
  await page.getByText('settings were tried').waitFor()
  return page.evaluate(() => Reflect.get(window, 'verdict'))
}

for (const [name, files] of Object.entries(CASES)) {
  testBothPages(`the advice for ${name} is that of tune`, 'disk', async (at) => {
    const advice = tuned(...argumentsFor(files))
    const look = async (/** @type {Page} */ page) => {
      await give(page, files)
      assert.deepEqual(await searched(page), advice)
    }
    await visit('#service', look, { at })
  })
}

test('files from the command line get the sizes and the money of tune, and a preview never becomes today', async (context) => {
  const given = argumentsFor(CASES['a budget'] ?? {})
  const advice = tuned(...given, '--price', 'core=0.03,gib=0.004')
  const { child, address } = await panel(...given)
  context.after(() => end(child))

  const look = async (/** @type {Page} */ page) => {
    await page.getByText('Prices, for the cost of a month').click()
    await page.getByLabel('A core for an hour').fill('0.03')
    await page.getByLabel('A GiB for an hour').fill('0.004')
    assert.deepEqual(await searched(page), advice)
    await shows(page, '.sizes', /A month costs/)
    const months = await page.locator('.better > table:has(input) td:last-child').allTextContents()
    const amounts = [months.at(0), months.at(-1)].map((text) => Math.round(Number(text?.replace(',', ''))))
    assert.deepEqual(amounts, [advice.sizes.monthly.from, advice.sizes.monthly.to].map(Math.round))
    await shows(page, '.better', /Better settings for shop.*With today’s settings, if the peak load doubles/)

    const today = await words(page, '.sentence')
    await page.getByRole('radio', { name: 'With new sizes' }).check()
    await answered(page)
    const promised = await page.locator('.better tr.under td span').allTextContents()
    assert.deepEqual(await page.locator('.figures b').allTextContents(), promised)

    assert.deepEqual(await searched(page), advice)
    await shows(page, '.sentence', today)
  }
  await visit('', look, { at: address.href })
})

test('a link gets no sizes, and says why', async () => {
  let address = ''
  await visit('#service', async (page) => {
    await give(page, CASES['idle pods'] ?? {})
    assert((await searched(page)).sizes.request)
    assert.doesNotMatch(await words(page, '.better'), /from a link/)
    address = await link(page)
  })
  await visit(new URL(address).hash, async (page) => {
    assert.equal((await searched(page)).sizes?.request ?? null, null)
    await shows(page, '.better .notice', /from a link.*no new requests/)
  })
})

test('a load whose unit can’t be right gets no advice, as in tune', async () => {
  const files = { 'shop.yaml': SHOP, 'load.csv': 'seconds,cpu\n0,90000\n600,270000\n' }
  assert.throws(() => tuned(...argumentsFor(files)))
  await visit('#service', async (page) => {
    await give(page, files)
    await page.getByRole('button', { name: 'Find better settings' }).click()
    await shows(page, '.better [role=status]', /unit of the load is in doubt: set “Unit”/)
  })
})

test('a search shows its progress, and Stop closes its request', async () => {
  await visit('#scenario=article-spike', async (page) => {
    // The page only gets the percentages of the first search, so that search lasts as long as this test needs.
    await page.evaluate(() => {
      const real = fetch
      window.fetch = async (address, request) => {
        if (address !== '/api/better') return real(address, request)
        Object.assign(window, { fetch: real, signal: request?.signal })
        const [percentages] = (await (await real(address, request)).text()).split('+')
        return new Response(new ReadableStream({ start: (to) => to.enqueue(new TextEncoder().encode(percentages)) }))
      }
    })
    await page.getByRole('button', { name: 'Find better settings' }).click()
    await shows(page, '.better [role=status]', /: [1-9]\d*% done/)
    await page.getByRole('button', { name: 'Stop' }).click()
    assert(await page.evaluate(() => Reflect.get(window, 'signal').aborted))

    assert.equal((await searched(page)).autoscaler, 'web')
  })
})
