# Flyball reads MetricSources: docs/pod-metrics.md. This sets no mode, so add it to the file of a mode.
podMetrics:
  enabled: true
