# Flyball decides for every HPA and writes nothing, so that you can compare it with the built-in controller: docs/install.md.
mode: shadow
