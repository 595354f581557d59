"""Each scenario begins and ends with a cluster that has neither Flyball nor a workload."""
