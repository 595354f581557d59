description: >-
  After five minutes, two of six pods fail their readiness probe for 90 seconds. The other four take their load.
duration: 15m
workloads:
- load:
    cpu: "4200m"
  startup: 30s
  oddPods: [{only: [0, 1], unready: [[5m, 6m30s]]}]
  scrape: {interval: 15s, window: 30s, lag: 5s}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 6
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
      minReplicas: 4
      maxReplicas: 20
      metrics:
      - type: Resource
        resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}
