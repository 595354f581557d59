// Writes the site: the page as one file with its script, styles and engine inside, and the manual. `cargo xtask site` runs it.
//
//     node site/build.js MODULE FOLDER [ADDRESS]

import { createHash } from 'node:crypto'
import fs from 'node:fs'
import path from 'node:path'

import { compress, init } from '@bokuweb/zstd-wasm'
import preact from '@preact/preset-vite'
import { build } from 'vite'

import { escape, writeManual } from './manual.js'

const ui = path.dirname(import.meta.dirname)
const [module = '', folder = '', address = ''] = process.argv.slice(2)

/** What Vite makes of a file, by the extensions of the results. @param {string} input @param {'iife' | 'es'} format */
async function bundle(input, format) {
  const built = await build({
    root: ui,
    configFile: false,
    mode: 'static',
    logLevel: 'error',
    plugins: [preact()],
    build: {
      write: false,
      target: 'es2022',
      modulePreload: false,
      cssCodeSplit: format === 'es',
      assetsInlineLimit: Infinity,
      rollupOptions: { input: path.join(ui, input), output: { format } },
    },
  })
  const { output } = /** @type {import('vite').Rollup.RollupOutput} */ (built)
  return Object.fromEntries(
    output.map((file) => [path.extname(file.fileName), file.type === 'chunk' ? file.code : String(file.source)]),
  )
}

/** @param {string} text */
const hash = (text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`

// Browsers load no modules from disk, so it is a classic script.
const { '.js': code = '', '.css': styles = '' } = await bundle('src/main.tsx', 'iife')
const script = code.replace(/<(\/script|!--)/gi, '\\x3c$1')
// With this policy the browser itself refuses every request, so nothing that is pasted can leave.
const policy = `default-src 'none'; script-src ${hash(script)} 'wasm-unsafe-eval'; worker-src blob:; style-src ${hash(styles)}; img-src data:; font-src data:; base-uri 'none'; form-action 'none'`
const head = `<meta http-equiv="Content-Security-Policy" content="${policy}" />
    <meta name="page-url" content="${escape(address)}" />
    <style>${styles}</style>`
// With Zstandard, the engine is almost a quarter smaller than with gzip.
await init()
const engine = Buffer.from(compress(fs.readFileSync(module), 19)).toString('base64')
const body = `<script id="engine" type="application/zstd">${engine}</script>\n<script>${script}</script>\n</body>`
const page = fs
  .readFileSync(path.join(ui, 'index.html'), 'utf8')
  .replace('</body>', () => body)
  .replace(/<script type="module".*<\/script>/, () => head)

fs.mkdirSync(folder, { recursive: true })
fs.writeFileSync(path.join(folder, 'index.html'), page)
const { '.css': manualStyles = '' } = await bundle('src/style/manual.css', 'es')
const icon = /<link\s+rel="icon"[^>]*>/.exec(page)?.[0] ?? ''
writeManual(path.join(ui, '../../../docs'), path.join(folder, 'manual'), { styles: manualStyles, icon })
