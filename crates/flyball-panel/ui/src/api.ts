// The requests and responses of the engine. The page shows the responses and computes no results itself.

export type Json = string | number | boolean | null | Json[] | { [name: string]: Json }
/** New values by the names of controls; null removes the field from the scenario. */
export type Changes = Record<string, Json>

export interface Question {
  text: string
  changes: Changes
  other: Changes | null
  /** The scenario of the pinned run, if it is another one. */
  otherText: string | null
  /** Whether the load is the recorded cpu of pods. */
  recorded: boolean
}

export interface Answer {
  /** The text with the changes; null if it can't have them, because it has manifests or can't be read. */
  text: string | null
  description: string | null
  /** What the run assumes. */
  assumed: string[]
  /** For each workload. */
  targets: Target[][]
  controls: Record<string, Setting>
  problems: Problem[]
  run: Run | null
  other: Run | null
  differences: Difference[]
  /** One of this many syncs that did not scale is in the response. */
  every: number
  /** One for each autoscaler of a simulation. */
  outcomes: Outcome[]
}

/** The target of a metric, with its value before any change. */
export interface Target {
  control: string
  metric: string
  is_percent: boolean
  value: number
}

/** The seconds of each cause, which add up, and when each applied. */
export interface Causes {
  seconds: number
  parts: [string, number][]
  spans: [number, number, string][]
}

export interface Outcome {
  /** The index of the workload whose controls change this autoscaler. */
  workload: number
  /** Of the time above target. */
  causes: Causes
  /** Of the overload in the headline. */
  overload_causes: Causes
  /** The capacity in the unit of the chart; null if the chart shows another metric. */
  line_percent: number | null
  /** If sync periods are compared: the means over so many timings of the syncs, also of the pinned run. */
  means?: { timings: number; figures: Usage; other: Usage | null }
  /** The seconds at which the target gets a new version. */
  rollouts: number[]
  figures: Usage | null
  /** Those of the pinned run. */
  other: Usage | null
  /** Why the results of other settings mislead, if the length of a queue is given. */
  backlog?: string
  /** One for each sync of the autoscaler; null if it is not known. */
  otherwise: (Otherwise | null)[]
}

/** What would have given a sync another replica count. `page/otherwise.rs` chooses it, and describes each kind. */
export type Otherwise =
  | { kind: 'without-option'; option: Option; replicas: number | null }
  | { kind: 'higher-max' | 'lower-min' | 'without-window' | 'without-rate-limit'; replicas: number }
  | { kind: 'wider-tolerance'; percent: number }
  | ({ kind: 'narrower-tolerance' } & NarrowerTolerance)
  | { kind: 'outside-band'; narrower: NarrowerTolerance | null }
  | { kind: 'hold' | 'all-pods-report' | 'whole-pod' }

export type Option = 'option-paused' | 'option-schedule' | 'option-fallback' | 'option-busy-pods'

export interface NarrowerTolerance {
  percent: number
  replicas: number
}

export interface Point {
  /** The amount of overload. */
  missing_pod_seconds: number
  flaps: number
  overload_seconds: number
  pod_seconds: number
}

export interface Usage extends Point {
  /** It counts both the first and the last second of the run. */
  seconds: number
  changes: number
  /** The part of the load that was above the capacity. */
  overload_percent: number
  /** The last seconds of the overload, if the load has settled within the tolerance. */
  settled_seconds?: number
  /** Whether most of the overload lasts to the end of the run. */
  stays_overloaded: boolean
  /** What counts as overload, in a few words and in full. */
  basis: [string, string] | null
  line: { metric: string; basis: string; per_pod_milli: number } | null
  /** How long the jobs wait, if a metric reads a simulated queue. */
  waits?: { acceptable_seconds: number; late_percent: number; p95_seconds: number }
  /** The same in words, such as “41% of the jobs wait longer than 1 min”, and that percentage alone. */
  wait_words?: [string, string]
}

export interface Setting {
  value: Json
  is_set: boolean
  /** Why the value is not allowed. */
  problem?: string
  /** Why the control has nothing to change. */
  idle?: string
}

export interface Problem {
  /** 0 if it belongs to the whole text. */
  line: number
  column: number
  field: string
  message: string
  advice: string
}

export interface Run {
  seconds: number
  step_seconds: number
  profile: string
  workloads: Workload[]
  autoscalers: Autoscaler[]
}

export interface Workload {
  name: string
  demand_milli: Record<string, (number | null)[]>
  request_milli?: Record<string, number>
  pods: Pods[]
}

/** The pods from the second `at` until the next entry. */
export interface Pods {
  at: number
  existing: number
  ready: number
  starting: number
  pending: number
  /** A live decision that has not measured the pods. */
  is_unknown?: boolean
  capacity_milli: Record<string, number>
}

export interface Autoscaler {
  name: string
  workload: number
  /** The name of the load that its first metric measures. */
  load: string | null
  /** Only for a simulation. */
  metrics?: { name: string }[]
  period_seconds: number
  replicas_min?: number
  replicas_max?: number
  budget?: { startup_seconds: number | null }
  /** The result in one sentence; only for a simulation. */
  summary?: string
  /** If its metrics ask for more than maxReplicas: the number of pods, and the second since when, if it is known. */
  stuck?: { replicas: number; since: number | null } | null
  has_behavior: boolean
  figures: Figures
  utilization_percent: (number | null)[]
  target_percent: number | null
  band_percent: [number, number] | null
  syncs: Sync[]
  /** Only for live decisions, which have no `Outcome`. */
  otherwise?: Outcome['otherwise']
}

export type Figures = Record<string, number | null> & { holds: Record<string, number> }

export interface Sync {
  at: number
  from: number
  to: number
  recommendation: number | null
  asked?: number
  hold?: string
  compared?: { percent?: Compared; milli?: Compared }
  ratio?: number | string
  ratio_refilled?: number | string
  band?: [number, number]
  reporting?: number
  existing: number
  held_by?: [number, number]
  surplus: number
  text: string
}

export interface Compared {
  value: number | string
  target: number
}

export interface Difference {
  figures: Record<string, number>
  syncs: number[]
}

export interface Explained {
  line: string
  /** The time of the decision, in the unit of the times in its steps. */
  at_ms: number
  steps: string[]
  pods: Alike[]
}

/** Pods with the same state. */
export interface Alike {
  pods: number
  age_seconds: number
  stage: string
  counts_as: string
  usage_milli?: number
  request_milli: number
}

/** Better settings, or why a search is not possible. */
export type Searched = { found: Found; problem?: never } | { found?: never; problem: string }

/** The parts of `advice` in `flyball tune -o json` that the page shows as they are. */
export interface Verdict {
  autoscaler: string
  /** What both do if the peak load doubles within a minute; null if that can't be simulated. */
  surge: Record<'today' | 'advised', { summary: string }> | null
  notes: string[]
  /** If there is no advice because of a backlog, the outline of a scenario with its queue. */
  backlog?: { scenario: string | null }
  /** The load that the search has not seen. */
  judged: { on: string }
  tried: number
  /** The sentences about requests, minimum and maximum: the result, and what was not checked. */
  sizes?: { notes: string[]; checks: string[]; after: { weighted_pod_hours: number } }
  /** Why the replicas of the export speak against the advice. */
  contradiction?: string
}

export interface Found {
  verdict: Verdict
  sentence: string
  /** Each changed field in a few words, with what it gains. */
  gains: [string, string][]
  /** Why today's settings should be kept, or far better ones are not advised. */
  held_back: string | null
  /** The figures of today's settings and of the advice on the load that the search has not seen. */
  judged: [Usage, Usage]
  today: Candidate
  /** Null if the autoscaler's settings should be kept. */
  advised: Candidate | null
  /** The advice together with new sizes. */
  sized: Candidate | null
  /** Why sizes stay, and what no load shows about new ones. */
  size_reasons: string[]
  /** Whether the scenario is from a link, and so gets no sizes. */
  is_from_link: boolean
  others: Candidate[]
  /** What changes outside the autoscaler would gain. */
  levers: [string, Usage][]
  /** What their results are, if they are means. */
  levers_note: string | null
}

export interface Candidate {
  changes: Changes
  fields: Changes
  figures: Usage
  /** What a month costs, if the user has given prices. */
  monthly: number | null
  patch: string
  /** Null unless the resources of the pods change. */
  workload_patch: string | null
  /** Why it is not advised, in a few words. */
  drawback: string | null
}

export interface Preset {
  name: string
  text: string
}

/** Where links lead, and the name of the scenario that was given on the command line. */
export interface About {
  address: string | null
  own: string | null
  /** Whether its load is the recorded cpu of pods. */
  recorded: boolean
  /** Whether it was made of manifests. */
  is_service: boolean
}

export interface Upload {
  name: string
  base64: string
}

/** The files of “My service”, and what flags would say about them on the command line. */
export interface Given {
  files: Upload[]
  autoscaler?: string | undefined
  load?: string | undefined
  column?: string | undefined
  replicas?: string | undefined
  unit?: string | undefined
  factor?: number | undefined
  /** The answers to what an export leaves open. */
  meanings?: string[]
  job_time?: string | undefined
  jobs_per_pod?: string | undefined
  wait?: string | undefined
}

/** What was made of dropped files. */
export interface Reading {
  /** The names of all autoscalers in the manifests. */
  autoscalers: string[]
  roles: ('scenario' | 'manifests' | 'load')[]
  text: string | null
  is_recorded: boolean
  /** The time of second 0 in milliseconds since 1970, if the export has dates. */
  start_ms?: number | null
  /** Why the replicas of the export speak against the simulation. */
  contradiction?: string
  /** Whether a metric of the manifests is a backlog, so that the fields for a queue apply. */
  has_backlog?: boolean
  understood: string[]
  assumed: string[]
  problems: string[]
  lint: { autoscalers: number; findings: Finding[] } | null
}

export interface Finding {
  rule: string
  severity: 'error' | 'warning' | 'info'
  file: string
  line: number
  message: string
  help: string
}

/** One line below an answer. */
export interface Fact {
  about: string
  text: string
}

export interface NextStep {
  text: string
  command?: string
}

/** The answers of `flyball explain` for a pasted text. */
export interface Answers {
  reports: {
    facts: Fact[]
    report: Report
    text: string
    state: string
  }[]
  notes: string[]
  problems: string[]
}

export interface Statement {
  text: string
  field?: string
}

export interface Report {
  autoscaler: string
  state: string
  answer: Statement
  next: { text: string; command?: string }[]
  steps: (Statement & { about: string })[]
  changes: Statement[]
  notes: Statement[]
  safer: { rule: string; replicas: number }[]
  missing: string[]
  assumed: string[]
}

/**
 * Asks one question at a time. Of those that come meanwhile only the newest is asked next, so that answers come in order and none is of a
 * setting that has been left long ago.
 */
export class Latest<Q, A> {
  private next: Q | undefined
  private busy = false

  constructor(
    private readonly put: (question: Q) => Promise<A>,
    private readonly take: (answer: A) => void,
    private readonly fail: (error: unknown) => void,
    private readonly rest: () => void,
  ) {}

  async ask(question: Q): Promise<void> {
    this.next = question
    if (this.busy) return
    this.busy = true
    while (this.next !== undefined) {
      const now = this.next
      this.next = undefined
      try {
        this.take(await this.put(now))
      } catch (error) {
        this.fail(error)
      }
    }
    this.busy = false
    this.rest()
  }
}
