# Flyball scales the HPAs that you hand over as twins: docs/twin.md.
mode: twin

# With this, busy-above removes the idle pods while others are still busy. Flyball gets the permission to patch pods.
idlePodsFirst:
  enabled: true
