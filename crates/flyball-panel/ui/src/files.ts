// Files and pasted texts as the engine takes them: as bytes, because the engine knows the encodings.

import type { Upload } from './api'

/** **Bound:** the size of all files together. A week with a sample every 15 s has about 1 MiB. */
const BYTES_MAX = 16 << 20
const LIMIT = 'The web UI takes up to 16 MiB: use the command line for more.'

/** Returns the files, unless they are too large. */
export function checkSize(files: Upload[]): Upload[] {
  const bytes = files.reduce((sum, { base64 }) => sum + Math.floor((base64.replace(/=+$/, '').length * 3) / 4), 0)
  if (bytes > BYTES_MAX) throw new Error(`These files are too large together. ${LIMIT}`)
  return files
}

export function upload(name: string, content: Blob | string): Promise<Upload> {
  const blob = new Blob([content])
  return new Promise((done, fail) => {
    if (blob.size > BYTES_MAX) return fail(new Error(`${name} is too large. ${LIMIT}`))
    const reader = new FileReader()
    // In a load, = comes after the name of a metric.
    reader.onload = () => done({ name: name.replaceAll('=', '-'), base64: String(reader.result).split(',')[1] ?? '' })
    reader.onerror = () => fail(new Error(`${name} can’t be read; if it is a folder, choose the files in it`))
    reader.readAsDataURL(blob)
  })
}
