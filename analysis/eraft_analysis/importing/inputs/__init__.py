"""Converts recorded loads, prices, instance counts and latencies to the files that specs read."""
