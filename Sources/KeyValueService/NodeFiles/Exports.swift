// Users of node files also need their values and their errors.
@_exported import RaftKeyValue
@_exported import RaftNodeConfig
@_exported import RaftYAMLSchema
