# Flyball serves MetricSources and rules to the built-in controller: docs/pod-metrics.md#for-the-built-in-controller.
# This sets no mode, so add it to the file of another goal.
podMetrics:
  enabled: true
  serve:
    enabled: true

replace:
  # Without a goal, the mode is shadow. That must not end all scaling where Flyball has replaced the built-in controller.
  allowShadow: false
