"""`eraft evaluate`: scores policies on the benchmark suite, against the baselines and a lower bound."""
