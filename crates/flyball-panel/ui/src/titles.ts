// The built-in scenarios by topic, each with the question that it answers.

/** The scenario whose two autoscalers only differ in their sync periods. */
export const TWO_PERIODS = 'burst-3-and-15-seconds'

export const TITLES: Record<string, Record<string, string>> = {
  Traffic: {
    'article-ramp': 'What if the traffic triples?',
    'article-spike': 'What does a short spike cost?',
    'diurnal-week': 'What does it save in a week?',
    'oversized-week': 'What would a higher target save?',
    flapping: 'Why does it scale up and down?',
    'retry-storm': 'What if clients retry?',
  },
  'Pods and nodes': {
    'slow-jvm': 'What if pods warm up slowly?',
    'failing-probes': 'What if readiness probes fail?',
    'rollout-under-load': 'What happens in a rollout?',
    'canary-shared-labels': 'What if a canary shares labels?',
    'nodes-full': 'What if the nodes are full?',
    'quota-bound': 'What if a quota is reached?',
  },
  Metrics: {
    'metric-outage': 'What if the metrics are missing?',
    'memory-never-shrinks': 'Why is memory a poor metric?',
    'queue-from-zero': 'How does it scale from zero?',
    'metric-kinds': 'How do the metric types differ?',
  },
  'Sync period': {
    [TWO_PERIODS]: 'Sync every 3 s, or every 15 s?',
    'external-every-3-seconds': 'How fast can it follow a queue?',
    'short-period-flags': 'How fast can the pods double?',
    'short-period-behavior': 'Does behavior slow it down?',
  },
}
