// Inputs for those who have none at hand.

export const PASTES: Record<string, string> = {
  'It does not scale down': `$ kubectl describe hpa checkout -n shop
Name:                  checkout
Namespace:             shop
Reference:             Deployment/checkout
Metrics:               ( current / target )
  resource cpu on pods  (as a percentage of request):  22% (110m) / 70%
Min replicas:          2
Max replicas:          20
Deployment pods:       12 current / 12 desired
Conditions:
  Type            Status  Reason               Message
  ----            ------  ------               -------
  AbleToScale     True    ScaleDownStabilized  recent recommendations were higher than current one, applying the highest recent recommendation
  ScalingActive   True    ValidMetricFound     the HPA was able to successfully calculate a replica count from cpu resource utilization (percentage of request)
  ScalingLimited  False   DesiredWithinRange   the desired count is within the acceptable range
Events:           <none>
`,
  'The target is unknown': `$ kubectl describe hpa prices -n shop
Name:                  prices
Namespace:             shop
Reference:             Deployment/prices
Metrics:               ( current / target )
  resource cpu on pods  (as a percentage of request):  <unknown> / 70%
Min replicas:          2
Max replicas:          12
Deployment pods:       2 current / 0 desired
Conditions:
  Type           Status  Reason                   Message
  ----           ------  ------                   -------
  AbleToScale    True    SucceededGetScale        the HPA controller was able to get the target's current scale
  ScalingActive  False   FailedGetResourceMetric  the HPA was unable to compute the replica count: failed to get cpu utilization: missing request for cpu in container proxy of Pod prices-7c9d6b5f4-x2x8k
Events:           <none>
`,
  'A table of four': `$ kubectl get hpa -n shop
NAME       REFERENCE             TARGETS                         MINPODS   MAXPODS   REPLICAS   AGE
checkout   Deployment/checkout   cpu: 86%/80%                    2         20        6          41d
search     Deployment/search     cpu: 9%/70%, memory: 118%/80%   2         10        10         41d
mailer     Deployment/mailer     4500m/5 (avg)                   1         20        2          6d
prices     Deployment/prices     cpu: <unknown>/70%              2         12        2          3h
`,
}

const MANIFESTS = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
spec:
  replicas: 3
  selector:
    matchLabels: {app: checkout}
  template:
    metadata:
      labels: {app: checkout}
    spec:
      containers:
      - name: app
        image: example/checkout:1.4
        resources:
          requests: {cpu: 500m, memory: 512Mi}
          limits: {cpu: 600m, memory: 512Mi}
        readinessProbe:
          httpGet: {path: /ready, port: 8080}
          initialDelaySeconds: 60
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: checkout
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: checkout}
  minReplicas: 3
  maxReplicas: 20
  metrics:
  - type: Resource
    resource:
      name: cpu
      target: {type: Utilization, averageUtilization: 70}
  behavior:
    scaleUp: {stabilizationWindowSeconds: 180}
    scaleDown: {stabilizationWindowSeconds: 900}
`

/** The cores of all pods over a lunch hour, every two minutes. */
const CORES = [
  1, 1, 1.1, 1, 1.2, 1.5, 2.1, 2.9, 3.6, 4.1, 4.3, 4.1, 4.4, 4.2, 3.6, 3, 2.6, 2.5, 3.1, 4, 4.7, 4.9, 4.5, 3.8, 3, 2.3,
  1.8, 1.4, 1.2, 1.1, 1,
]

const rows = CORES.map(
  (cores, index) => `${new Date(Date.UTC(2026, 2, 2, 11, 45 + 2 * index)).toISOString()},${cores}\n`,
)

export const SERVICE = { 'checkout.yaml': MANIFESTS, 'lunch.csv': `time,cpu (cores)\n${rows.join('')}` }
