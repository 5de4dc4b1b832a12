/// Whoever reads specs and node files has the values that they are read into.
@_exported import RaftNodeConfig
