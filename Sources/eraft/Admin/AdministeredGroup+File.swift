import Foundation
import RaftExperiment
import RaftKeyValueNode
import RaftRuntime

extension AdministeredGroup {
  /// The group that a node file describes. With TLS, uses the admin credentials that `eraft certs` writes next to the node's.
  convenience init(_ configuration: NodeConfiguration, file: String) throws {
    func beside(_ path: String, _ name: String) -> String {
      URL(fileURLWithPath: path).deletingLastPathComponent().appendingPathComponent(name).path
    }
    let tls = configuration.tls.map { node in
      var files = node
      files.certificate = beside(node.certificate, "admin.pem")
      files.key = beside(node.key, "admin.key")
      return files
    }
    try self.init(configuration, file: file, tls: tls)
  }
}
