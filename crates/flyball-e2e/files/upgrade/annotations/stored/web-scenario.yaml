duration: 30m
workloads:
- deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      annotations:
        flyball.dev/availability: "{\"budgets\":{\"web\":{\"minAvailable\":8}},\"hasUnreadBudgets\":false,\"isSpreadByZone\":false,\"largestZone\":null}"
        flyball.dev/load-change-second: "60"
        flyball.dev/mean-of-timings: "true"
      name: web
    spec:
      replicas: 12
      selector:
        matchLabels:
          app: web
      template:
        metadata:
          labels:
            app: web
        spec:
          containers:
          - image: web
            name: app
            resources:
              requests:
                cpu: 500m
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata:
      annotations:
        flyball.dev/controlled-by: Shop shoes
      name: web
    spec:
      maxReplicas: 40
      metrics:
      - resource:
          name: cpu
          target:
            averageUtilization: 70
            type: Utilization
        type: Resource
      minReplicas: 12
      scaleTargetRef:
        apiVersion: apps/v1
        kind: Deployment
        name: web
  load:
    cpu:
      ramp:
        end: 6m
        from: "2"
        start: 1m
        to: "12"
  scrape:
    interval: 15s
    lag: 5s
    window: 15s
