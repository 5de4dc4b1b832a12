"""The verdict on cost and goodput: designs of fixed sizes that all face the test of `headline.yaml`."""
