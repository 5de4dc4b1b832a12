"""Where the claims on cost and goodput hold: capacity curves, the maps that follow, and their confirmation."""
