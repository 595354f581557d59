# Flyball serves metrics in a cluster without an adapter, and scales nothing: docs/prometheus-adapter.md#if-you-never-had-the-adapter.
mode: metrics
