// The engine's sentences are those of the CLI. This puts the page's fields in place of its flags.

/** The fields of “My service”, by the names in a request. */
export const FIELDS = {
  autoscaler: { label: 'Autoscaler', flag: 'hpa' },
  load: { label: 'Load', flag: 'load' },
  column: { label: 'Column', flag: 'load-column' },
  replicas: { label: 'Replicas', flag: 'load-replicas' },
  unit: { label: 'Unit', flag: 'load-unit' },
  factor: { label: 'Factor', flag: 'load-factor' },
  job_time: { label: 'Time of a job', flag: 'job-time' },
  jobs_per_pod: { label: 'Jobs that a pod runs at once', flag: 'jobs-per-pod' },
  wait: { label: 'Acceptable wait', flag: 'wait' },
}

/** The label of the field `load` if it has the arrivals of a queue. */
export const ARRIVALS = 'Jobs per second'

const LABELS = new Map([
  ...Object.values(FIELDS).map(({ flag, label }) => [flag, label] as const),
  ['arrivals', ARRIVALS],
])

/** A flag that is no part of a command between backticks. */
const FLAG = /(?<![\w-])--([a-z]+(?:-[a-z]+)*)(?=[^`]*(?:`[^`]*`[^`]*)*$)/g

const MEANING = /--load-as ([\w/:-]+)/g

/** The readings of an export between which a message asks to choose. */
export const meaningsIn = (text: string) => Array.from(text.matchAll(MEANING), ([, name = '']) => name)

/** A clause or a sentence about a flag that the page doesn't have is left out, unless it is the first. */
export function forPage(text: string): string {
  const named = text
    .replace(/^--(?:load|arrivals)(?:: | (?=[^:]+: ))/, '')
    .replace(/\b([Gg])ive (.+?) to `flyball explain -f -`/, (_, g, what) => `${g === 'G' ? 'P' : 'p'}aste ${what} here`)
    .replace('`flyball explain -f` explains', 'this page explains')
    .replace(/\badd (?=--load-as )/g, 'choose ')
    .replace(MEANING, '“$1”')
    .replace(/--set startup=\w+/, '“Start-up of a pod”')
    .replace('Without --peak, no', 'No')
    .replace(/; flyball \w+ --[^;]*/, '')
    .replace(FLAG, (flag, name) => (LABELS.has(name) ? `“${LABELS.get(name)}”` : flag))
    .replace(/\badd (“[^”]+”) (?:[A-Z]+\b|(\S+))/g, (_, field, value) => `set ${field}${value ? ` to ${value}` : ''}`)

  const parts = named.split(/(?=; )|(?<=\.)(?= [A-Z-])/)
  const kept = parts.filter((part, index) => index === 0 || part.search(FLAG) < 0).join('')
  return named.endsWith('.') && !kept.endsWith('.') ? `${kept}.` : kept
}
