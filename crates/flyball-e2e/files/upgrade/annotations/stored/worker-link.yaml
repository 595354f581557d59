controller: {}
duration: 900
workloads:
- deployment:
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: worker
    spec:
      replicas: 1
      selector:
        matchLabels:
          app: worker
      template:
        metadata:
          labels:
            app: worker
        spec:
          containers:
          - image: omitted
            name: app
  hpa:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata:
      annotations:
        flyball.dev/keda: "{\"operator\":{\"composite\":null,\"cooldown\":120,\"fallback\":null,\"idle\":null,\"initialCooldown\":0,\"isForced\":false,\"isScaleInPaused\":false,\"isScaleOutPaused\":false,\"min\":0,\"pause\":null,\"polling\":20,\"triggers\":[{\"activationMilli\":2000,\"index\":0,\"isCached\":false,\"metric\":\"s0-prometheus\",\"name\":\"\",\"timetable\":null}]},\"start\":\"2026-03-02T00:00:00Z\"}"
        flyball.dev/start-time: "2026-03-02T00:00:00Z"
      name: keda-hpa-worker
    spec:
      maxReplicas: 10
      metrics:
      - external:
          metric:
            name: s0-prometheus
          target:
            averageValue: "10"
            type: AverageValue
        type: External
      minReplicas: 1
      scaleTargetRef:
        apiVersion: apps/v1
        kind: Deployment
        name: worker
  load:
    external:
      s0-prometheus:
        steps:
        - - 0
          - 0
        - - 200
          - 60
        - - 500
          - 0
