"""`eraft design`: the search for the cheapest design. docs/guides/design.md describes the method."""
