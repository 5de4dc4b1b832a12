import Foundation
import Raft
import RaftKeyValue
import RaftWire

/// Reads and writes node configuration files. A conforming type may add keys to those of the service.
package protocol NodeFileFormat: Sendable {
  static var extraFields: [Field<NodeConfiguration>] { get }
  /// The added settings that are paths relative to the file.
  static var extraPaths: [WritableKeyPath<NodeConfiguration, String?>] { get }
}

extension NodeFileFormat {
  /// Reads the configuration in a file; relative paths are resolved against the file's directory.
  ///
  /// Throws all errors, one line each.
  package static func load(path: String) throws(SpecError) -> NodeConfiguration {
    let file = try SpecFile(path: path)
    var configuration = try parse(file)
    let folder = URL(fileURLWithPath: path).deletingLastPathComponent()
    func resolve(_ name: String) -> String { URL(fileURLWithPath: name, relativeTo: folder).path }
    for setting in [\.data] + extraPaths {
      configuration[keyPath: setting] = configuration[keyPath: setting].map(resolve)
    }
    if let tls = configuration.tls {
      configuration.tls?.certificate = resolve(tls.certificate)
      configuration.tls?.key = resolve(tls.key)
      configuration.tls?.authority = resolve(tls.authority)
    }
    return configuration
  }

  /// Reads the configuration in `text`, which errors refer to as `source`.
  package static func parse(_ text: String, source: String = "node.yaml") throws(SpecError) -> NodeConfiguration {
    try parse(SpecFile(text: text, source: source))
  }

  /// The file that is read back as `configuration`.
  package static func yaml(_ configuration: NodeConfiguration) -> String {
    YAMLText.document(NodeKeys.section(adding: extraFields).write(configuration))
  }

  /// The documentation of every key.
  package static var keys: [SpecKey] { NodeKeys.section(adding: extraFields).keys(defaults: NodeConfiguration()) }

  private static func parse(_ file: SpecFile) throws(SpecError) -> NodeConfiguration {
    let reading = file.reading()
    var configuration = NodeConfiguration()
    if let root = SpecDocument.root(of: file.bytes, reading) {
      if NodeKeys.section(adding: extraFields).read(root, "", into: &configuration, reading) {
        check(configuration, reading)
      }
    }
    guard !reading.hasErrors else { throw SpecError(problems: reading.sortedProblems) }
    return configuration
  }

  // MARK: Constraints between keys

  private static func check(_ configuration: NodeConfiguration, _ reading: SpecReading) {
    if configuration.role.isMember, configuration.data == nil {
      reading.refuse("data", at: reading.place(of: "role"), "found none, expected a directory: a member has a log")
    }
    if configuration.priority != nil, !configuration.role.isMember {
      reading.refuse(
        "priority", "found it for a node that is a \(configuration.role), expected a member: no other node leads")
    }
    if configuration.unsynced != .kept, !configuration.role.isMember {
      reading.refuse("unsynced", "found \(configuration.unsynced.rawValue) for a node without a log, expected kept")
    }
    checkStore(configuration, reading)
    if let life = configuration.life, life >= 1 << 24 {
      reading.refuse("life", "found \(life), expected less than \(1 << 24)")
    }
    if let status = configuration.status, !status.isLoopback {
      reading.refuse("status", "found \(status), expected a loopback address")
    }
    if configuration.tls == nil, !configuration.isolated {
      for (key, address) in [("listen", configuration.listen), ("clients", configuration.clients)] {
        guard let address, !address.isLoopback else { continue }
        reading.refuse(
          key,
          "found \(address) without `tls`, expected a loopback address or certificates for all nodes")
      }
    }
    if let source = configuration.interruption, source.acknowledges, source.cloud != .azure {
      reading.refuse(
        "interruption.acknowledge",
        "found true for \(source.cloud.rawValue), expected false: only azure accepts acknowledgements")
    }
    checkMessages(configuration, reading)
    checkSite("site", configuration.site, in: configuration, reading)
    checkNodes(configuration, reading)
    if let problem = configuration.followerRelayProblem { reading.refuse("group.relay.followers", problem) }
    if let problem = configuration.readLeaseProblem { reading.refuse("group.read_leases", problem) }
    for site in configuration.group.readLeaseSites ?? [] {
      checkSite("group.read_leases.sites", site, in: configuration, reading)
    }
    let timeout = configuration.group.raft.electionTimeout
    if configuration.group.raft.heartbeatInterval >= timeout.lowerBound {
      reading.refuse(
        "group.heartbeat",
        "found \(configuration.group.raft.heartbeatInterval), expected less than the election timeout, \(timeout.lowerBound)"
      )
    }
  }

  private static func checkStore(_ configuration: NodeConfiguration, _ reading: SpecReading) {
    let found = configuration.store.rawValue
    if !TableKind.available.contains(configuration.store) {
      reading.refuse(
        "store", "found \(found), expected memory: this build has no RocksDB, it was built without the trait RocksDB")
    } else if !configuration.role.isMember, configuration.store != .memory {
      reading.refuse("store", "found \(found), expected memory: \(configuration.role) nodes store nothing on disk")
    }
  }

  /// Rejects settings that would produce messages beyond the frame limits of peers.
  private static func checkMessages(_ configuration: NodeConfiguration, _ reading: SpecReading) {
    let raft = configuration.group.raft
    let limits = FrameLimits()
    for (key, found, limit) in [
      ("group.max_batch", raft.maximumEntriesPerMessage, limits.entries),
      ("group.max_batch_bytes", raft.maximumBytesPerMessage, limits.bodyBytes / 2),
      ("group.snapshot_chunk", raft.snapshotChunkBytes, limits.snapshotChunkBytes),
    ] where found > limit {
      reading.refuse(key, "found \(found), expected at most \(limit) between real nodes")
    }
  }

  private static func checkNodes(_ configuration: NodeConfiguration, _ reading: SpecReading) {
    for (position, known) in configuration.nodes.enumerated() {
      let key = "nodes[\(position)]"
      checkSite("\(key).site", known.site, in: configuration, reading)
      if configuration.nodes[..<position].contains(where: { $0.node == known.node }) {
        reading.refuse("\(key).node", "found \(known.node.rawValue) twice")
      }
      if known.isWitness, !known.role.isMember {
        reading.refuse("\(key).witness", "found it for a \(known.role), expected a voter or a learner")
      }
      if known.node == configuration.node, known.role != configuration.role {
        reading.refuse(
          "role",
          "found \(configuration.role), but \(key) says that node \(known.node.rawValue) is a \(known.role)")
      }
      if configuration.tls == nil, !configuration.isolated, !known.address.isLoopback {
        reading.refuse(
          "\(key).address",
          "found \(known.address) without `tls`, expected a loopback address or certificates for all nodes")
      }
    }
    if !configuration.nodes.contains(where: { $0.role == .voter }) {
      reading.refuse("nodes", "found no voter, expected at least one")
    } else if let problem = configuration.quorumProblem {
      reading.refuse(reading.gives("commit_quorum") ? "commit_quorum" : "nodes", problem)
    }
  }

  private static func checkSite(
    _ key: String, _ site: String, in configuration: NodeConfiguration, _ reading: SpecReading
  ) {
    guard !configuration.sites.contains(site) else { return }
    let near = ProblemPhrases.suggestion(for: site, among: configuration.sites)
    reading.refuse(
      key,
      "found \(site), expected one of \(configuration.sites.joined(separator: ", "))\(near)")
  }
}
