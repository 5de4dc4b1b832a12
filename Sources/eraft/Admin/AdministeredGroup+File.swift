import RaftExperiment
import RaftKeyValueNode
import RaftRuntime

extension AdministeredGroup {
  /// The group that a node file describes. With TLS, uses the admin credentials that `eraft certs` writes next to the node's.
  convenience init(_ configuration: NodeConfiguration, file: String) throws {
    try self.init(configuration, file: file, tls: configuration.tls?.siblings(named: "admin"))
  }
}
