"""One run directory: its manifest, its traces, and the totals counted from them."""
