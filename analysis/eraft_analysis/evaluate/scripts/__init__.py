"""The policies that the benchmark itself runs, as commands."""
