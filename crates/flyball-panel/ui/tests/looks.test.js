// Each view on a laptop and on a phone, by day and by night: axe finds no fault, and there are pictures for people to look at and for the manual.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import path from 'node:path'
import { test } from 'node:test'

import { PHONE, PLACES, SITE, curved, inspect, link, more, photograph, visit } from './browser.js'

/** @type {Record<string, import('playwright-core').BrowserContextOptions>} */
const SCREENS = { laptop: {}, dark: { colorScheme: 'dark' }, phone: PHONE }

for (const [screen, options] of Object.entries(SCREENS)) {
  test(`each view is without a fault: ${screen}`, async () => {
    const look = async (/** @type {import('playwright-core').Page} */ page) => {
      const seen = async (/** @type {string} */ name, isWhole = false) => {
        await page.mouse.move(0, 0)
        await inspect(page)
        await photograph(page, `${name}-${screen}`, isWhole)
      }
      const press = (/** @type {string | RegExp} */ name) => page.getByRole('button', { name }).click()
      await curved(page)
      await seen('first-step')
      await press(/^3:/)
      await curved(page)
      await seen('understand')
      await press(/^8:/)
      await page.locator('#startup').fill('5')
      await curved(page)
      await seen('compared')

      await page.getByRole('link', { name: /^Why/ }).click()
      await press('It does not scale down')
      await page.locator('.answer').first().waitFor()
      await seen('why')

      await page.getByRole('link', { name: 'My service' }).click()
      await page.locator('.drop').waitFor()
      await seen('drop')
      await press('Try an example')
      await curved(page)
      await seen('example', true)
      await press('Find better settings')
      await page.getByRole('radio', { name: 'Advised' }).check()
      await curved(page)
      await page.evaluate(() => scrollTo(0, 0))
      await seen('service', true)

      await page.getByRole('link', { name: 'Experiment' }).click()
      await page.locator('#scenario').waitFor()
      await curved(page)
      await photograph(page, `experiment-${screen}`)
      await more(page)
      await page.getByRole('button', { name: '0:15', exact: true }).click()
      if (screen === 'phone') await press('Close the reason')
      for (const summary of await page.locator('.controls summary').all()) await summary.click()
      await page.getByRole('button', { name: 'Add a policy' }).first().click()
      await curved(page)
      await inspect(page)
      await page.getByRole('button', { name: 'Text', exact: true }).click()
      await page.getByRole('textbox', { name: 'Scenario in YAML' }).waitFor()
      await inspect(page)
      await press('About')
      await inspect(page)
      await page.keyboard.press('Escape')
      await page.getByRole('dialog').waitFor({ state: 'detached' })
      await link(page)
      await seen('share')
    }
    // The manual has the pictures of the laptop, and its readers start with the CLI.
    await visit('', look, { ...options, at: screen === 'laptop' ? PLACES.panel : PLACES.disk })
  })
}

test('each link of the manual leads to a file of the site, and to a heading in it', () => {
  const names = fs.readdirSync(path.join(SITE, 'manual'), { recursive: true, encoding: 'utf8' })
  const pages = names.filter((name) => name.endsWith('.html')).map((name) => path.join(SITE, 'manual', name))
  assert(pages.length > 20)
  for (const page of pages) {
    for (const [, target = '', heading] of fs
      .readFileSync(page, 'utf8')
      .matchAll(/ (?:href|src)="(?!\w+:)([^"#]*)#?([^"]*)"/g)) {
      const text = fs.readFileSync(target ? path.join(path.dirname(page), target) : page, 'utf8')
      assert(!heading || text.includes(`id="${heading}"`), `${page}: ${target}#${heading}`)
    }
  }
})
