"""Assist mode makes scale-ups come sooner."""
