// Exports what is shown as one picture: the sentence, the chart, its legend and the figures, in the colours of the page.

const PAINT = [
  'fill',
  'fill-opacity',
  'stroke',
  'stroke-width',
  'stroke-dasharray',
  'stroke-linejoin',
  'paint-order',
  'opacity',
  'font-size',
  'font-weight',
]
const GAP = 24
/** The signs of the legend, by the selectors of its marks. */
const SIGNS = { '[data-cause=scaled]': '◆', '.dot': '●', '.pinned, .target, .capacity': '╌' }

export function toSvg(): { text: string; width: number; height: number } {
  const drawn = document.querySelector<SVGSVGElement>('.chart svg')
  if (!drawn) throw new Error('there is no chart')
  const { width: inner, height: tall } = drawn.getBoundingClientRect()
  const page = getComputedStyle(document.body)
  const pen = new Pen(inner, page.fontFamily)
  for (const line of document.querySelectorAll('.sentence, .causes, .takeaway')) {
    const style = line.matches('.sentence') ? { size: 19, weight: 600 } : { size: 14, weight: 400 }
    for (const part of line.childNodes) {
      const ground = part instanceof Element ? getComputedStyle(part).backgroundColor : undefined
      for (const word of part.textContent?.match(/[^ ]+ ?| /g) ?? []) pen.write(word, { ...style, ground })
    }
    pen.block('', -12)
  }
  pen.block(chart(drawn), tall)
  for (const key of document.querySelectorAll('.legend li')) {
    const mark = key.firstElementChild ?? key
    const colour = getComputedStyle(mark).color
    pen.write(` ${key.textContent}    `, {
      size: 12,
      weight: 400,
      mark: [Object.entries(SIGNS).find(([kind]) => mark.matches(kind))?.[1] ?? '■', colour],
    })
  }
  pen.block('', 0)
  for (const figure of document.querySelectorAll('.figures > div')) {
    const [name, value, delta] = Array.from(figure.children, (part) => part.textContent?.trim())
    pen.write(`${name}: ${value}${delta ? ` (${delta})` : ''}      `, { size: 14, weight: 600 })
  }
  const [width, height] = [inner + 2 * GAP, pen.bottom + 2 * GAP]
  const text = `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">
<style>${font()}</style>
<rect width="100%" height="100%" fill="${page.getPropertyValue('--card')}"/>
<g transform="translate(${GAP} ${GAP})" fill="${page.color}" font-family="${escape(page.fontFamily)}">${pen.parts.join('\n')}</g>
</svg>
`
  return { text, width, height }
}

export async function toPng(): Promise<Blob> {
  const { text, width, height } = toSvg()
  const image = new Image()
  image.src = `data:image/svg+xml,${encodeURIComponent(text)}`
  await image.decode()
  const canvas = new OffscreenCanvas(width * 2, height * 2)
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height)
  return canvas.convertToBlob()
}

interface Style {
  size: number
  weight: number
  ground?: string | undefined
  /** A sign in front, and its colour. */
  mark?: [string, string]
}

/** Writes words from left to right and breaks lines, which SVG does not. */
class Pen {
  readonly parts: string[] = []
  bottom = 0
  private left = Infinity
  private readonly ruler = new OffscreenCanvas(1, 1).getContext('2d')

  constructor(
    private readonly width: number,
    private readonly family: string,
  ) {}

  write(words: string, { size, weight, ground, mark }: Style): void {
    if (this.ruler) this.ruler.font = `${weight} ${size}px ${this.family}`
    const length = this.ruler?.measureText((mark?.[0] ?? '') + words).width ?? 0
    if (this.left + length > this.width) [this.left, this.bottom] = [0, this.bottom + size * 1.5]
    const [x, y] = [this.left, this.bottom - size * 0.4]
    if (ground)
      this.parts.push(
        `<rect x="${x - 2}" y="${y - size}" width="${length + 4}" height="${size * 1.3}" rx="4" fill="${ground}"/>`,
      )
    const sign = mark ? `<tspan fill="${mark[1]}">${mark[0]}</tspan>` : ''
    this.parts.push(
      `<text x="${x}" y="${y}" font-size="${size}" font-weight="${weight}" xml:space="preserve">${sign}${escape(words)}</text>`,
    )
    this.left += length
  }

  block(drawing: string, height: number): void {
    this.parts.push(`<g transform="translate(0 ${this.bottom + 12})">${drawing}</g>`)
    ;[this.left, this.bottom] = [Infinity, this.bottom + 12 + height]
  }
}

/** The chart, with the styles of each element as attributes. */
function chart(drawn: SVGSVGElement): string {
  const copy = drawn.cloneNode(true) as SVGSVGElement
  const copies = copy.querySelectorAll('*')
  drawn.querySelectorAll('*').forEach((element, index) => {
    const style = getComputedStyle(element)
    for (const name of PAINT) copies[index]?.setAttribute(name, style.getPropertyValue(name))
  })
  copy.querySelectorAll('.pointer, .ring').forEach((element) => element.remove())
  // A run that plays is faded where it has not been yet.
  copy.querySelectorAll('[mask]').forEach((element) => element.removeAttribute('mask'))
  return new XMLSerializer().serializeToString(copy)
}

/** The font of the page, because words were measured with it. */
function font(): string {
  const rules = Array.from(document.styleSheets, (sheet) => [...sheet.cssRules]).flat()
  return rules.find((rule) => rule instanceof CSSFontFaceRule)?.cssText ?? ''
}

function escape(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;')
}

export function download(content: Blob | string, name: string): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([content]))
  link.download = name
  link.click()
  URL.revokeObjectURL(link.href)
}
