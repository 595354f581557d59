apiVersion: v2
name: flyball
description: A Horizontal Pod Autoscaler that decides as Kubernetes does, and says why.
type: application
version: 0.9.0
appVersion: 0.9.0
# "-0" lets the versions of vendors pass, such as 1.34.1-gke.1000.
kubeVersion: ">=1.31.0-0"
keywords: [autoscaling, hpa]
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/crds: |
    - kind: HorizontalPodAutoscaler
      version: v2
      name: horizontalpodautoscalers.autoscaling.flyball.dev
      displayName: Twin
      description: autoscaling/v2 with a sync period of its own, scaled by Flyball
