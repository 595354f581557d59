# Flyball scales every HPA: docs/install.md#replace-the-built-in-controller.
# First return all twins, and turn the built-in controller off. While Flyball is down, nothing scales.
mode: replace

replace:
  syncPeriods: true
