"""Flyball works wherever kubectl works."""
