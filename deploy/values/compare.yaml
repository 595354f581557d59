# Flyball decides for every HPA and writes nothing, so that you can compare it with the built-in controller: docs/shadow.md.
mode: shadow

replace:
  # This goal must not end all scaling where Flyball has replaced the built-in controller.
  allowShadow: false
