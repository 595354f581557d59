"""Flyball replaces prometheus-adapter."""
