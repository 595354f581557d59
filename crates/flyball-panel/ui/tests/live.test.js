// The panel of `flyball up`: what it shows is what the controller decides, and a picture that is old says so.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { after, test } from 'node:test'

import { answered, inspect, more, photograph, visit, words } from './browser.js'
import { create, end, panel, quietPort, root, up } from './program.js'

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'flyball-'))
const data = path.join(folder, 'data')
/** @type {import('./program.js').ChildProcess | undefined} */
let running

after(async () => {
  await end(running)
  fs.rmSync(folder, { recursive: true })
})

/** Starts `flyball up`, after the one before has ended. @param {string[]} flags */
async function start(...flags) {
  await end(running)
  const started = await up(data, '--horizontal-pod-autoscaler-sync-period=2s', ...flags)
  running = started.child
  return started
}

test('each line is the decision of its sync, and a restart is reported', async () => {
  const { address, decisions } = await start('--port', await quietPort(), '--panel-port', await quietPort())
  /** @type {string[]} */
  const printed = []
  while (!printed.at(-1)?.includes(' -> ')) {
    const { value, done } = await decisions.next()
    assert(!done, 'flyball up has ended')
    // The web UI has the time in a column of its own.
    printed.push(value.replace(/^\d\S* +/, ''))
  }
  let isDown = false
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    const shown = await page.evaluate(() => location.href)
    assert(!shown.includes('='), 'the token is not left in the address')
    await more(page)
    const lines = page.locator('.log tbody th button')
    await lines.nth(printed.length - 1).waitFor()
    // The newest stands first, and new ones come meanwhile: a line is found by its time.
    const times = (await lines.allTextContents()).reverse()
    for (const [index, decision] of printed.entries()) {
      const button = page.getByRole('button', { name: times[index] ?? '', exact: true })
      await button.click()
      assert.equal(await page.locator('.steps .line').textContent(), decision)
      await button.click()
    }
    await page.locator('.log tbody td', { hasText: '%' }).first().waitFor()
    isDown = true
    await end(running)
    await page.getByText('Connection lost at').waitFor()
    await page.getByRole('button', { name: 'Try other settings' }).click()
    await page.locator('.refused', { hasText: 'does not answer' }).waitFor()
    assert.equal((await start()).address.href, address.href)
    await page.getByText('The controller has restarted at').waitFor()
    isDown = false
    await page.getByText('Live. Last decision at').waitFor()
    await page.getByText('does not answer').waitFor({ state: 'detached' })

    // A scenario can be made once a decision has seen a load.
    await page.locator('.log tbody td', { hasText: '%' }).first().waitFor()
    await page.getByRole('button', { name: 'Try other settings' }).click()
    await page.locator('.sliders[data-current=true] .curve').first().waitFor()
    assert.equal(await page.locator('#target').inputValue(), '80')
  }
  await visit(address.hash, look, { at: `${address.origin}/`, isDown: () => isDown })
})

test('the time axis has round times, also if the first decision came late in its second', async () => {
  const { address } = await start('--reset')
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    await page.addInitScript(() => {
      const parse = JSON.parse
      JSON.parse = (text) => parse(text.replace(/("origin_ms":\d+)\d{3}/, (_, seconds) => `${seconds}900`))
    })
    await page.reload()

    // After a few syncs, the labels are at least five seconds apart.
    await page.waitForFunction(() => {
      const labels = [...document.querySelectorAll('.axis text')].map((label) => label.textContent ?? '')
      const times = labels.filter((label) => /^\d+:\d+:\d+$/.test(label))
      return times.length > 1 && times.every((time) => /[05]$/.test(time))
    })
  }
  await visit(address.hash, look, { at: `${address.origin}/` })
})

test('the autoscalers of a cluster are looked at without writing to it', async () => {
  await start()
  const onlooker = await panel('--kubeconfig', path.join(data, 'kubeconfig'))
  const { origin, hash } = onlooker.address
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    await page.getByText('Live. Last decision at').waitFor()
    assert.equal(await words(page, '.rows [aria-current=true]'), 'default/web')
  }
  try {
    await visit(hash, look, { at: `${origin}/` })
  } finally {
    await end(onlooker.child)
  }
})

test('those in trouble come first, unknown values are gaps, and a simulation starts with the real state', async () => {
  const [head, ramp = ''] = fs
    .readFileSync(path.join(root, 'scenarios/article-ramp.yaml'), 'utf8')
    .split('workloads:\n')
  const workload = (/** @type {string} */ name, /** @type {string} */ cpu) =>
    ramp
      .replaceAll('web', name)
      .replace(/cpu: .ramp.*/, `cpu: "${cpu}"`)
      .replace(/startup.*/, 'startup: 1s')
      .replace(/\breplicas.*/, 'replicas: 3')
      .replace(/minReplicas.*/, 'minReplicas: 2')
      .replace(/maxReplicas.*/, 'maxReplicas: 6')
  const sidecar = workload('prices', '3').replace(
    '          - name: app',
    '          - {name: proxy, image: proxy}\n$&',
  )
  const file = path.join(folder, 'busy.yaml')
  fs.writeFileSync(file, `${head}workloads:\n${workload('basket', '2.3')}${workload('checkout', '9')}${sidecar}`)
  const period = '--horizontal-pod-autoscaler-sync-period=2s'
  const { child, address } = await up(path.join(folder, 'busy'), period, '--scenario', file)
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    await page.getByRole('heading', { name: '3 autoscalers: 2 with problems, 1 with no problem found' }).waitFor()
    await page.locator('.rows [data-state=at-maximum]').waitFor()
    await page.locator('.rows [data-state=fine]').waitFor()
    // Which of the two problems does more harm changes while the pods start.
    const names = await page.locator('.rows a').allTextContents()
    assert.deepEqual(names.slice(2), ['default/basket'])
    await page.getByRole('link', { name: 'default/prices' }).click()
    await page.locator('.sentence', { hasText: /^prices .*proxy/ }).waitFor()
    await page.getByText('The load on each pod is not known').waitFor()
    await page.getByText('pods not measured').waitFor()
    await photograph(page, 'live-unknown')
    // A request that waits for the next decision gets no answer from now on, and choosing must not depend on it.
    await page.route(/after=[1-9].*prices/, () => {})
    await page.waitForRequest(/after=[1-9].*prices/)
    await page.getByRole('link', { name: 'default/checkout' }).click()
    await page.locator('.sentence', { hasText: /^checkout .*6/ }).waitFor()
    await inspect(page)
    await photograph(page, 'live')
    await more(page)
    // The sync period is the time between decisions, so there must be some.
    await page.locator('.log tbody tr').nth(2).waitFor()
    const made = page.waitForResponse(/live\/scenario/)
    await page.getByRole('button', { name: 'Try other settings' }).click()
    // A busy machine prolongs that time. The tests of `live.rs` have the exact period.
    const [, period] = /syncPeriod: \W?(\d+)s/.exec(await (await made).text()) ?? []
    assert(Number(period) >= 2, period)
    await page.locator('#scenario').waitFor()
    await answered(page)
    for (const [control, value] of [
      ['replicas', '3'],
      ['period', period],
    ]) {
      await page.waitForFunction(
        ([id, wanted]) => /** @type {any} */ (document.getElementById(id ?? ''))?.value === wanted,
        [control, value],
      )
    }
  }
  try {
    await visit(address.hash, look, { at: `${address.origin}/` })
  } finally {
    await end(child)
  }
})

test('a workload whose pods a quota refuses is in trouble, although its decisions are fine', async () => {
  const file = path.join(folder, 'quota.yaml')
  const ramp = fs.readFileSync(path.join(root, 'scenarios/article-ramp.yaml'), 'utf8')
  fs.writeFileSync(file, ramp.replace(/cpu: .ramp.*/, 'cpu: "9"').replace(/startup.*/, 'quota: 4'))
  const { child, address } = await up(path.join(folder, 'quota'), '--scenario', file)
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    await page.locator('.rows tr:has([data-state=failing])', { hasText: 'quota web' }).waitFor()
  }
  try {
    await visit(address.hash, look, { at: `${address.origin}/` })
  } finally {
    await end(child)
  }
})

/** @param {string} data The data directory. @param {string} name */
function createWithoutTarget(data, name) {
  return create(data, '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers', {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name },
    spec: { maxReplicas: 5, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name } },
  })
}

/** Looks at the autoscaler `auth`, whose target is missing. @param {Parameters<typeof visit>[1]} look */
async function visitWithoutTarget(look) {
  const own = path.join(folder, 'without-target')
  const { child, address } = await up(own, '--reset')
  const choose = async (/** @type {import('playwright-core').Page} */ page) => {
    await page.getByRole('link', { name: 'default/auth' }).click()
    await page.locator('.which b', { hasText: 'auth' }).waitFor()
    await look(page)
  }

  try {
    await createWithoutTarget(own, 'auth')
    await visit(address.hash, choose, { at: `${address.origin}/` })
  } finally {
    await end(child)
  }
}

test('a missing target has no replica count', () =>
  visitWithoutTarget(async (page) => {
    assert.match(await words(page, '.moment'), /No decision: the scale can’t be read/)
  }))

test('a phone shows the whole name next to a note and a button', () =>
  visitWithoutTarget(async (page) => {
    await page.setViewportSize({ width: 390, height: 844 })
    await page.locator('.sticky .chart').waitFor()
    await photograph(page, 'live-phone', true)

    const hidden = await page.locator('.which b').evaluate((name) => name.scrollWidth - name.clientWidth)
    assert.equal(hidden, 0)
  }))

test('the table counts routine rows, has a filter and arrow keys, and a link opens the next step in a new tab', async () => {
  const own = path.join(folder, 'many')
  const { child, address } = await up(own)
  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    await page.getByRole('heading', { name: /^7 autoscalers/ }).waitFor()
    await page.locator('.rows a', { hasText: 'mail-3' }).click()
    const healthy = page.locator('.rows a', { hasText: 'default/web' })
    await healthy.waitFor({ state: 'detached' })
    assert.match(await words(page, '.counted'), /^1 with /)
    await page.getByRole('button', { name: 'List them' }).click()
    await healthy.waitFor()

    await page.getByRole('searchbox').fill('mail')
    await page.locator('.rows a', { hasText: 'shop-1' }).waitFor({ state: 'detached' })
    await page.keyboard.press('ArrowDown')
    await page.keyboard.press('ArrowDown')
    await page.waitForURL(/#live\/default\/mail-2$/)

    const [tab] = await Promise.all([
      page.context().waitForEvent('page'),
      page.evaluate(() => open(location.href, '', 'noopener')),
    ])
    await tab.getByRole('heading', { name: 'default/mail-2' }).waitFor()
    assert.match(await words(tab, '.next pre'), /kubectl .*-n default get deployment/)
    await tab.close()
  }

  try {
    for (const name of ['mail-1', 'mail-2', 'mail-3', 'shop-1', 'shop-2', 'shop-3'])
      await createWithoutTarget(own, name)
    await visit(address.hash, look, { at: `${address.origin}/` })
  } finally {
    await end(child)
  }
})

test('nobody looks on without the token', async () => {
  const { address } = await start()
  for (const authorization of ['', 'Bearer x']) {
    const response = await fetch(`${address.origin}/api/live`, { headers: { authorization } })
    assert.equal(response.status, 401)
  }
})
