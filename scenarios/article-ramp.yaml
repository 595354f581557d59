# The scenario with which the web UI opens: demand triples within five minutes.
description: Demand triples within five minutes. The autoscaler only reacts once the load is 10% above the target.
duration: 10m
controller: {}
workloads:
- load:
    cpu: {ramp: {from: 2400m, to: 7200m, start: 1m, end: 6m}}
  startup: 45s
  shutdown: 0s
  scrape: {from: Ready}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 4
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
      maxReplicas: 100
      metrics:
      - type: Resource
        resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}
