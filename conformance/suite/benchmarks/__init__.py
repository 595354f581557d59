"""Measurements, which need a quiet machine and only run when they are named."""
