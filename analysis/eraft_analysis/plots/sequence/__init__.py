"""Sequence diagrams from `wire.csv`: which moment is worth one, which messages tell its story, and how it is drawn."""
