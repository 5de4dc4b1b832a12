"""Run eraft from Python."""
