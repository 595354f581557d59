"""Finds the cases, and runs them on their clusters."""
