# Flyball reads MetricSources: docs/pod-metrics.md. This sets no mode, so add it to the file of another goal.
podMetrics:
  enabled: true

replace:
  # Without a goal, the mode is shadow. That must not end all scaling where Flyball has replaced the built-in controller.
  allowShadow: false
