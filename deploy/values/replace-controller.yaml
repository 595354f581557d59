# Flyball scales every HPA: docs/install.md#replace-the-built-in-controller.
# First return all twins, and turn the built-in controller off. While Flyball is down, nothing scales.
mode: replace

replace:
  syncPeriods: true

# With this, busy-above removes the idle pods while others are still busy. Flyball gets the permission to patch pods.
idlePodsFirst:
  enabled: true
