"""`eraft design`: the search for the cheapest design. docs/design.md describes the method."""
