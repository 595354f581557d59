# Flyball scales down the autoscalers that opt in, and removes their idle pods first: docs/queue-workers.md.
mode: assist

assist:
  manageScaleDown: true

# A MetricSource tells Flyball which pods are busy.
podMetrics:
  enabled: true
