"""Makes run directories of the operations that other tools recorded."""
