"""`evaluate --world`: short forms of the families on real processes, each compared with its simulated twin."""
