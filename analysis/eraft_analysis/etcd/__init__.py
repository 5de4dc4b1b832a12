"""The adapter that runs etcd; docs/guides/adapters.md has the protocol."""
