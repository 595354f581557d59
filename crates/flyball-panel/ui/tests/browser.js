// Starts the panel, a web server for the static page and a browser for a test file, and sees to it that no page complains or asks anybody else.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import { createRequire } from 'node:module'
import path from 'node:path'
import { after, before, test } from 'node:test'
import { pathToFileURL } from 'node:url'

import { chromium } from 'playwright-core'

import { end, panel, root } from './program.js'

/** Milliseconds until something that does not come counts as missing. Only a failing test waits that long, however slow the machine is. */
export const PATIENCE = Number(process.env['PATIENCE'] ?? 300_000)

export const PHONE = { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true }
export const SITE = path.join(root, 'target/site')

const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-proxy-server',
  '--host-resolver-rules=MAP flyball.test 127.0.0.1',
]

/** @type {import('playwright-core').Browser} */
let browser
/** @type {import('./program.js').ChildProcess} */
let server
const files = http.createServer((request, response) => {
  if (request.url === '/team/')
    response.setHeader('content-type', 'text/html').end(fs.readFileSync(path.join(SITE, 'index.html')))
  else response.writeHead(404).end()
})

/** Where the page is: in the program, on disk, and on plain HTTP under a name that browsers don't trust as they do localhost. */
export const PLACES = { panel: '', disk: pathToFileURL(path.join(SITE, 'index.html')).href, web: '' }
export const EVERYWHERE = /** @type {const} */ (['panel', 'disk', 'web'])

/**
 * Declares a test for the CLI's server, and one for the static page. The quick run doesn't build that page, and leaves out each test that
 * has "static page" in its name.
 *
 * @param {string} name
 * @param {'disk' | 'web'} place
 * @param {(at: string) => Promise<void>} check
 */
export function testBothPages(name, place, check) {
  test(name, () => check(PLACES.panel))
  test(`${name} (static page)`, () => check(PLACES[place]))
}

before(async () => {
  const started = await panel()
  server = started.child
  PLACES.panel = started.address.href
  await once(files.listen(0, '127.0.0.1'), 'listening')
  PLACES.web = `http://flyball.test:${/** @type {import('node:net').AddressInfo} */ (files.address()).port}/team/`
  const executablePath = process.env['CHROMIUM'] ?? '/usr/bin/chromium'
  browser = await chromium.launch({ executablePath, args: FLAGS, timeout: PATIENCE })
})

after(async () => {
  await browser?.close()
  await end(server)
  files.close()
})

/**
 * A page of its own for `look`, which fails if the browser has anything to complain about. While `isDown` says that the server is down, the
 * page's requests may fail, in whatever way.
 *
 * @param {string} hash
 * @param {(page: import('playwright-core').Page) => Promise<void>} look
 * @param {import('playwright-core').BrowserContextOptions & { at?: string, isDown?: () => boolean }} [options]
 */
export async function visit(hash, look, { at = PLACES.panel, isDown = () => false, ...options } = {}) {
  // With reduced motion, the lesson does not play by itself.
  const context = await browser.newContext({
    viewport: { width: 1280, height: 860 },
    reducedMotion: 'reduce',
    ...options,
  })
  context.setDefaultTimeout(PATIENCE)
  const page = await context.newPage()
  /** @type {string[]} */
  const complaints = []
  page.on('console', (message) => {
    if (!['error', 'warning'].includes(message.type())) return
    const isUnanswered = message.text().includes('net::ERR_') && message.location().url.startsWith(at)
    if (!(isUnanswered && isDown())) complaints.push(message.text())
  })
  page.on('pageerror', (error) => complaints.push(error.message))
  page.on('request', (request) => {
    // The static page may ask for nothing but itself.
    const [own = ''] = at.split('#')
    const isOwn = request.url() === own || (own.startsWith('http://127.0.0.1') && request.url().startsWith(own))
    if (!/^(data|blob):/.test(request.url()) && !isOwn) complaints.push(request.url())
  })
  await page.goto(at + hash)
  await answered(page)
  await look(page)
  await context.close()
  assert.deepEqual(complaints, [])
}

/**
 * Waits until what is set has been answered.
 *
 * @param {import('playwright-core').Page} page
 */
export async function answered(page) {
  await page.locator('main[aria-busy=false]').first().waitFor()
}

/**
 * Sets a control, whatever it is.
 *
 * @param {import('playwright-core').Page} page
 * @param {string} name
 * @param {string | number} value
 */
export async function set(page, name, value) {
  const control = page.locator(`#${name}`)
  const kind = await control.evaluate((element) => element.tagName)
  if (kind === 'SELECT') await control.selectOption(String(value))
  else await control.fill(String(value))
  await answered(page)
}

/**
 * A figure as the page shows it.
 *
 * @param {import('playwright-core').Page} page
 * @param {string} name
 */
export async function figure(page, name) {
  const shown = page.locator(`[data-figure=${name}] .value`)
  return shown.evaluate((element) => element.firstChild?.textContent?.trim())
}

/**
 * The cells of the line of a sync.
 *
 * @param {import('playwright-core').Page} page
 * @param {string} time
 */
export async function line(page, time) {
  const row = page.locator('.log tbody tr', { has: page.getByRole('button', { name: time, exact: true }) })
  return (await row.locator('td').allTextContents()).map((text) => text.trim())
}

/** Opens all results and the list of syncs. @param {import('playwright-core').Page} page */
export async function more(page) {
  await page.getByText('All results, and every sync').click()
  await page.locator('.log').waitFor()
}

/** The words of an element, with ordinary spaces. @param {import('playwright-core').Page} page @param {string} selector */
export async function words(page, selector) {
  return (await page.locator(selector).first().innerText()).replace(/\s+/g, ' ').trim()
}

/**
 * Waits until an element has a text. If it never has, the error says what the page shows instead.
 *
 * @param {import('playwright-core').Page} page
 * @param {string} selector
 * @param {string | RegExp} text
 */
export async function shows(page, selector, text) {
  // The page has spaces that don't break a line.
  const hasText = typeof text === 'string' ? text : new RegExp(text.source.replaceAll(' ', '\\s'), 's')
  try {
    await page.locator(selector, { hasText }).waitFor()
  } catch (cause) {
    throw new Error(`${selector} lacks ${text} at ${page.url()}. The page shows: “${await words(page, 'main')}”`, {
      cause,
    })
  }
}

/** Waits until the sliders have their curves. @param {import('playwright-core').Page} page */
export async function curved(page) {
  await answered(page)
  await page.locator('.sliders[data-current=true]').waitFor()
}

/** The link that the page offers. @param {import('playwright-core').Page} page */
export async function link(page) {
  await page.getByRole('button', { name: 'Share' }).click()
  return page.getByRole('textbox', { name: 'Link', exact: true }).inputValue()
}

/** Gives files to “My service”. @param {import('playwright-core').Page} page @param {Record<string, string | Buffer>} contents */
export async function give(page, contents) {
  const all = Object.entries(contents).map(([name, text]) => ({
    name,
    mimeType: 'text/plain',
    buffer: Buffer.from(text),
  }))
  await page.locator('input[type=file]').setInputFiles(all)
  await page.getByRole('button', { name: `Remove ${all[0]?.name}` }).waitFor()
  await answered(page)
}

/** Opens the text of “Experiment”, and returns its editor. @param {import('playwright-core').Page} page */
export async function editor(page) {
  await page.getByRole('button', { name: /^Text/ }).click()
  const text = page.getByRole('textbox', { name: 'Scenario in YAML' })
  await text.waitFor()
  return text
}

/** Pastes over the text of “Experiment”. @param {import('playwright-core').Page} page @param {string} text */
export async function write(page, text) {
  const box = await editor(page)
  await box.press('Control+A')
  await box.evaluate((element, pasted) => {
    const clipboardData = new DataTransfer()
    clipboardData.setData('text/plain', pasted)
    element.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }))
  }, text)
  await answered(page)
}

/** The whole text of “Experiment”. The editor only draws the lines in view, but copies all. @param {import('playwright-core').Page} page */
export async function written(page) {
  const text = await editor(page)
  await answered(page)
  await text.press('Control+A')
  return text.evaluate((element) => {
    const clipboardData = new DataTransfer()
    element.dispatchEvent(new ClipboardEvent('copy', { clipboardData, bubbles: true, cancelable: true }))
    return clipboardData.getData('text/plain')
  })
}

/** @param {import('playwright-core').Page} page */
export async function reload(page) {
  await page.reload()
  await answered(page)
}

/** @param {import('playwright-core').Page} page @param {string} name */
export function photograph(page, name, fullPage = false) {
  return page.screenshot({ path: path.join(root, 'target/screenshots', `${name}.png`), fullPage })
}

const axe = fs.readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

/** Fails if axe finds a fault, or if the page is wider than the window. @param {import('playwright-core').Page} page */
export async function inspect(page) {
  await page.evaluate(axe)
  const found = await page.evaluate(async () => {
    // @ts-expect-error axe is there since the line before.
    const { violations } = await globalThis.axe.run({ preload: false, resultTypes: ['violations'] })
    return violations.map((/** @type {any} */ one) => [
      one.id,
      one.nodes.map((/** @type {any} */ node) => [node.html, node.failureSummary]),
    ])
  })
  assert.deepEqual(found, [], JSON.stringify(found, null, 1))
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), page.viewportSize()?.width)
}
