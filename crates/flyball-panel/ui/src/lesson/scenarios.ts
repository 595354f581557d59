// The scenarios of the lesson: one small service, with less left out in each. Links have their names, so a name must stay.

import type { Preset } from '../api'

interface Service {
  duration: string
  cpu: string
  replicas: number
  startup: string
  tolerance: number
  behavior?: string
}

function scenario({ duration, cpu, replicas, startup, tolerance, behavior }: Service): string {
  return `duration: ${duration}
controller: {tolerance: ${tolerance}}
workloads:
- load:
    cpu: ${cpu}
  startup: ${startup}
  shutdown: 0s
  scrape: {from: Ready}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: ${replicas}
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}}
        spec:
          containers:
          - name: app
            image: example/web:1
            resources: {requests: {cpu: "1"}}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: web}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
      minReplicas: ${replicas}
      maxReplicas: 10
      metrics:
      - type: Resource
        resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}
${behavior ? `      behavior: ${behavior}\n` : ''}`
}

const RISE: Service = {
  duration: '5m',
  cpu: '{ramp: {from: 400m, to: 1800m, start: 30s, end: 3m30s}}',
  replicas: 1,
  startup: '0s',
  tolerance: 0,
}

/** The traffic jumps one second after the sync at 1:00. It needs twice the pods, which one sync can add. */
const JUMP: Service = {
  duration: '2m',
  cpu: '{steps: [[0, 1200m], [61, 3200m]]}',
  replicas: 2,
  startup: '5s',
  tolerance: 0.1,
}

const SERVICES = {
  'lesson-pod': { ...RISE, behavior: '{scaleUp: {selectPolicy: Disabled}, scaleDown: {selectPolicy: Disabled}}' },
  'lesson-target': RISE,
  'lesson-startup': { ...RISE, startup: '45s' },
  'lesson-tolerance': { ...RISE, startup: '45s', tolerance: 0.1 },
  'lesson-sync': JUMP,
  'lesson-metrics': { ...JUMP, duration: '3m', startup: '70s' },
  'lesson-window': { ...JUMP, duration: '10m', cpu: '{spike: {base: 1200m, peak: 3200m, start: 1m, end: 3m}}' },
} satisfies Record<string, Service>

export const LESSON_PRESETS: Preset[] = Object.entries(SERVICES).map(([name, of]) => ({ name, text: scenario(of) }))
