import Raft
import RaftExperiment
import RaftKeyValueNode
import RaftRuntime

/// The machines of a cluster's nodes, as the nodes' configuration files name them.
struct NodeMachines {
  private let files: [(path: String, configuration: NodeConfiguration)]

  /// Reads the files.
  ///
  /// Throws ``SpecError`` for the first invalid file.
  init(files paths: [String]) throws {
    files = try paths.map { ($0, try NodeFile.load(path: $0)) }
  }

  /// Names and addresses of a node's machine, those of loopback first.
  ///
  /// Throws ``CommandProblem`` when there are files, and none knows the node.
  func hosts(of node: NodeID) throws -> [String] {
    let places = files.flatMap { _, configuration in
      let own = configuration.node == node ? [configuration.listen, configuration.clients] : []
      return own + configuration.nodes.filter { $0.node == node }.flatMap { [$0.address, $0.clients] }
    }
    guard files.isEmpty || !places.isEmpty else {
      throw CommandProblem(
        text: "\(files.map(\.path).joined(separator: ", ")): found no node \(node.rawValue), expected its addresses; "
          + "also pass its own file with --config",
        code: .unusable)
    }
    // A wildcard address does not identify the machine.
    return CertificateAuthority.loopback + places.compactMap { $0 }.filter { !$0.isUnspecified }.map(\.host)
  }
}
