"""The adapter that runs etcd; docs/adapters.md has the protocol."""
