"""The cases, with one folder for each feature."""
