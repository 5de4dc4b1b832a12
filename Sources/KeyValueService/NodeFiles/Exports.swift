// Users of node files also need their values and their errors.
@_exported import RaftKeyValueNode
@_exported import RaftNodeConfig
@_exported import RaftYAMLSchema
