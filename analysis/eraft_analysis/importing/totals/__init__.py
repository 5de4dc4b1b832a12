"""Tells operations from the rows of totals and other statistics that people add to a table."""
