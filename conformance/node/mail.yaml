# Workers that scale on the queue of mail.py.
apiVersion: apps/v1
kind: Deployment
metadata: {name: mail}
spec:
  selector: {matchLabels: {app: mail}}
  template:
    metadata: {labels: {app: mail}}
    spec:
      hostNetwork: true # Such pods start faster.
      automountServiceAccountToken: false
      containers:
      - {name: worker, image: "registry.example.com/pod:1"}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: mail}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: mail}
  minReplicas: 1
  maxReplicas: 4
  metrics:
  - type: External
    external:
      metric: {name: messages}
      target: {type: AverageValue, averageValue: "10"}
  behavior: {scaleDown: {stabilizationWindowSeconds: 15}}
