// How the page words the sentences of the CLI, without a browser.

import assert from 'node:assert/strict'
import { test } from 'node:test'

import { runnerImport } from 'vite'

/** @type {{ module: typeof import('../src/flags') }} */
const { module } = await runnerImport(new URL('../src/flags.ts', import.meta.url).pathname, { configFile: false })

test('a flag becomes a field of the page, or is left out with its clause', () => {
  for (const [said, shown] of /** @type {const} */ ([
    ['if they are millicores, add --load-unit UNIT', 'if they are millicores, set “Unit”'],
    ['if it is in percent, add --load-unit percent', 'if it is in percent, set “Unit” to percent'],
    ['1,200 can mean 1200 or 1.2; add --load-as a or --load-as b', '1,200 can mean 1200 or 1.2; choose “a” or “b”'],
    ['the load is 4 cpu; flyball backtest --load x3 starts from last week', 'the load is 4 cpu'],
    ['assuming delays; --no-delays leaves them out', 'assuming delays'],
    ['Without --peak, no target is raised above 75%.', 'No target is raised above 75%.'],
    ['A probe or --set startup=10s gives the real time.', 'A probe or “Start-up of a pod” gives the real time.'],
    ['convert it with `flyball convert --to v2`', 'convert it with `flyball convert --to v2`'],
  ])) {
    assert.equal(module.forPage(said), shown)
  }
})
