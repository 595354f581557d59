apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: web
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 20
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: AverageValue, averageValue: 800m}}
  - type: Resource
    resource: {name: memory, target: {type: AverageValue, averageValue: 256Mi}}
