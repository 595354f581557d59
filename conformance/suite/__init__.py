"""Tests Flyball with the real Kubernetes servers and its real neighbours. README.md shows how to add a case."""
