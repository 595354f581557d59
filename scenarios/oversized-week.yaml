description: >-
  A generated week of a shop whose autoscaler has a cautious target of 40%. `flyball tune` finds cheaper settings for it.
duration: 168h
seed: 1
workloads:
- load:
    cpu:
      sum:
      - daily: {"00:00": "3", "05:00": "2", "09:00": "8", "15:00": "10", "20:00": "12", "23:00": "4"}
      - noise: {amplitude: 400m, every: 5m}
  startup: 30s
  scrape: {interval: 15s, window: 30s, lag: 5s}
  deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: shop}
    spec:
      replicas: 8
      selector: {matchLabels: {app: shop}}
      template:
        metadata: {labels: {app: shop}}
        spec:
          containers:
          - name: app
            image: example/shop:1
            resources: {requests: {cpu: "1"}}
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: shop}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
      minReplicas: 3
      maxReplicas: 60
      metrics:
      - type: Resource
        resource:
          name: cpu
          target: {type: Utilization, averageUtilization: 40}
