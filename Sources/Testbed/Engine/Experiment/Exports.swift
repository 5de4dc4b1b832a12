// Users of specs and node files also need the types that these are parsed into.
@_exported import RaftLinkPlans
@_exported import RaftNodeFiles
