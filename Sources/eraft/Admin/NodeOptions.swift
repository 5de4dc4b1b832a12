import ArgumentParser
import Raft
import RaftExperiment
import RaftKeyValue
import RaftKeyValueNode
import RaftRuntime
import RaftWire

/// The ID, address and site of a node that is not in the configuration file.
struct NewcomerOptions: ParsableArguments {
  @Argument(help: "The node ID.")
  var node: UInt32

  @Argument(help: "The node's peer address, as host:port.")
  var address: String

  @Option(help: "The node's site; by default the first one.")
  var site: String?

  /// Validates the options and returns the node.
  func known(role: StartRole, in group: AdministeredGroup) throws -> KnownNode {
    guard NodeID(node) <= NodeID.largest else {
      throw CommandProblem(
        text: "found node \(node), expected at most \(NodeID.largest.rawValue)", code: .unusable)
    }
    let address = try NetworkAddress(argument: address)
    let sites = group.configuration.sites
    let site = site ?? sites[0]
    guard sites.contains(site) else {
      throw CommandProblem(
        text: "found site \(site), expected one of \(sites.joined(separator: ", "))", code: .unusable)
    }
    return KnownNode(node: NodeID(node), role: role, site: site, address: address)
  }
}

/// A node in the configuration, or one that is known only by its address.
struct TargetOptions: ParsableArguments {
  @Argument(help: "The node ID.")
  var node: UInt32

  @Option(help: "The node's peer address, if no other node knows it.")
  var address: String?

  /// Returns the node, looking it up in the group unless an address was given.
  func known(in group: AdministeredGroup) async throws -> KnownNode {
    guard let address else { return try await group.known(NodeID(node)) }
    return KnownNode(node: NodeID(node), address: try NetworkAddress(argument: address))
  }
}

extension NetworkAddress {
  /// Parses an address from the command line; throws ``CommandProblem`` if it is invalid.
  init(argument: String) throws {
    guard let address = NetworkAddress(argument) else {
      throw CommandProblem(text: "found address \(argument), expected host:port", code: .unusable)
    }
    self = address
  }
}
