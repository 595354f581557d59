"""Long runs and overload."""
