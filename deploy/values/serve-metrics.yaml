# Flyball serves MetricSources and rules to the built-in controller: docs/pod-metrics.md#for-the-built-in-controller.
# This sets no mode, so add it to the file of a mode.
podMetrics:
  enabled: true
  serve:
    enabled: true
