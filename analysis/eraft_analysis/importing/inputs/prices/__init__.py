"""Spot prices from tables, and from what providers publish."""
