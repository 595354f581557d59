# The file that docs/install.md asks for.
image:
  repository: registry.example.com/flyball
