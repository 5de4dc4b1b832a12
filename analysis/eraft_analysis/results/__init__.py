"""Many runs: their labels, their metrics, and statistics over seeds."""
