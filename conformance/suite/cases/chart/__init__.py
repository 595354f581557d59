"""The Helm chart's modes, hooks and upgrades."""
