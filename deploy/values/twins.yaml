# Flyball scales the HPAs that you hand over as twins: docs/twin.md.
mode: twin
