"""What the end-to-end tests share: a cluster on loopback, a lab of namespaces, clients and monitors."""
