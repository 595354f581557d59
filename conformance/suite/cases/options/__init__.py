"""Schedule, pause, fallback and idle pods first."""
