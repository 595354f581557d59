"""Assist mode manages scale-down."""
