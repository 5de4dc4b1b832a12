"""Compares our results with the published ones: a table of verdicts and a figure per experiment."""
