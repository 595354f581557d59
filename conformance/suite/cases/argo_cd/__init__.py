"""Workloads that Argo CD applies."""
