resources:
- ../../base
namespace: prod
components:
- ../../components/large
patches:
- patch: |
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata:
      name: web
    spec:
      maxReplicas: 6
