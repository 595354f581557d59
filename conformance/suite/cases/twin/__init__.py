"""Twins and `flyball adopt`."""
