// Addresses without a browser: what they keep, and that a damaged one is never read as another scene.

import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { test } from 'node:test'

import { runnerImport } from 'vite'

/** @type {{ module: typeof import('../src/scene') }} */
const { module } = await runnerImport(new URL('../src/scene.ts', import.meta.url).pathname, { configFile: false })
const { FIRST, Unreadable, fromAddress, toAddress } = module

/** @type {import('../src/scene').Scene} */
const SCENE = {
  preset: null,
  text: 'duration: 10m # zwölf\n',
  changes: { target: 80, upPolicies: [{ type: 'Pods', value: 4, periodSeconds: 60 }], 'spec.metrics': null },
  other: { tolerance: 0.25, '1.startup': 5 },
  otherText: 'duration: 5m\n',
  zoom: [60, 300],
  at: 240,
  autoscaler: 1,
  step: 2,
  recorded: true,
}

/** @param {string} address */
const isRefused = (address) => assert.rejects(fromAddress(address), Unreadable, address)

test('an address keeps everything, also if a program encodes it in another way', async () => {
  const address = await toAddress(SCENE)
  assert.deepEqual(await fromAddress(address), SCENE)
  assert.deepEqual(await fromAddress(address.replaceAll('%5B', '[').replaceAll('%22', '"')), SCENE)
})

test('an address that was cut off anywhere is damaged', async () => {
  for (const scene of [SCENE, { ...FIRST, changes: { target: 80 } }]) {
    const address = await toAddress(scene)
    for (let end = 2; end < address.length; end++) await isRefused(address.slice(0, end))
  }
})

test('an address with another letter anywhere is damaged', async () => {
  const address = await toAddress(SCENE)
  for (let at = 1; at < address.length; at++) {
    const other = address[at] === 'x' ? 'y' : 'x'
    await isRefused(address.slice(0, at) + other + address.slice(at + 1))
  }
})

test('an address without a checksum is read, unless a part of it has no meaning', async () => {
  const written = '#scenario=article-spike&pinned=1&other.window=0&window=60&at=285&zoom=0-300'
  const expected = { preset: 'article-spike', changes: { window: 60 }, other: { window: 0 }, at: 285, zoom: [0, 300] }
  assert.deepEqual(await fromAddress(written), { ...FIRST, ...expected })
  for (const part of [
    'tolera',
    'tolerance=',
    'tolerace=0.2',
    'at=now',
    'zoom=0-',
    'zoom=9-3',
    'autoscaler=-1',
    'text=S0kt',
  ]) {
    await isRefused(`#scenario=article-spike&${part}`)
  }
})

test('the checksum is the one that released links have, at any length', async () => {
  for (let length = 1; length < 200; length++) {
    const [, check, rest = ''] =
      /^#check=(\w+)&(.*)$/.exec(await toAddress({ ...FIRST, preset: 'x'.repeat(length) })) ?? []
    assert.equal(check, createHash('sha256').update(rest).digest('hex').slice(0, 8))
  }
})
