"""Compares the simulator with latencies that others published from their own deployments."""
