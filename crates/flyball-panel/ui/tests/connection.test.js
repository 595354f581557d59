// Live while the way to the cluster fails: it keeps its table, says that it is old, and recovers.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { test } from 'node:test'

import { photograph, visit, words } from './browser.js'
import { end, panel, up } from './program.js'

/** A relay to a port of this machine. Connections that it has lost stay lost, as with a VPN. @param {number} port */
async function tunnel(port) {
  /** @type {net.Socket[]} */
  const sockets = []
  let state = 'open'
  const lose = (/** @type {net.Socket} */ socket) => (state === 'silent' ? socket.unpipe() : socket.destroy())

  const server = net.createServer((near) => {
    const far = net.connect(port, '127.0.0.1')
    near.pipe(far).pipe(near)

    for (const socket of [near, far]) {
      sockets.push(socket.on('error', () => {}))
      if (state !== 'open') lose(socket)
    }
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')

  return {
    port: /** @type {net.AddressInfo} */ (server.address()).port,
    set(/** @type {string} */ next) {
      state = next
      if (state !== 'open') sockets.forEach(lose)
    },
  }
}

test('a lost connection is shown, makes no autoscaler fail, and ends by itself', async (context) => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'flyball-'))
  const cluster = await up(path.join(folder, 'data'))
  const config = fs.readFileSync(path.join(folder, 'data/kubeconfig'), 'utf8')
  const [address = '', port] = /127\.0\.0\.1:(\d+)/.exec(config) ?? []

  const way = await tunnel(Number(port))
  const kubeconfig = path.join(folder, 'data/laptop')
  fs.writeFileSync(kubeconfig, config.replace(address, `127.0.0.1:${way.port}`))
  const laptop = await panel('--kubeconfig', kubeconfig)

  const look = async (/** @type {import('playwright-core').Page} */ page) => {
    await page.getByRole('link', { name: 'default/web' }).waitFor()
    assert.match(await words(page, '.watch .source'), new RegExp(`^Context .*:${way.port}\\), as it was at`))

    for (const loss of ['silent', 'closed']) {
      const started = Date.now()
      way.set(loss)

      await page
        .getByRole('alert')
        .getByText(/^Not live since .*network/)
        .waitFor()
      context.diagnostic(`${loss}: shown after ${Date.now() - started} ms`)
      assert.deepEqual(await page.locator('.rows a').allTextContents(), ['default/web'])
      assert.doesNotMatch(await words(page, '.rows'), /Failing|not read/)
      await photograph(page, 'live-old')

      way.set('open')
      await page.locator('.live[data-old=false]').waitFor()
    }
  }

  try {
    await visit(laptop.address.hash, look, { at: `${laptop.address.origin}/` })
  } finally {
    await end(laptop.child)
    way.set('closed')
    await end(cluster.child)
    fs.rmSync(folder, { recursive: true })
  }
})
