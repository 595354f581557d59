"""What `timeline` and `explain --at` say about the past."""
