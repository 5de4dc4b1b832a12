"""The traces and the summary that follow from a table of operations, as docs/reference/metrics.md defines them."""
