import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftKeyValue
import RaftWire

/// `eraft admin new`: configuration files for a group on this machine.
struct NewGroupCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "new",
    abstract: "Write the configuration files of a new group on this machine.",
    discussion: """
      Writes node-<n>.yaml for each node, with a new cluster name. Node n listens on 127.0.0.1: on port base + 10 n \
      for peers, on the next port for clients, and on the one after that for its status page. Members are assigned \
      to sites round-robin. Existing files are never overwritten.
      """
  )

  @Argument(help: ArgumentHelp("The output directory.", valueName: "dir"), completion: .directory)
  var directory: String

  @Option(help: "The initial number of voters.")
  var voters = 3
  @Option(help: "The number of witnesses, which vote in addition to the voters but hold no state.")
  var witnesses = 0
  @Option(
    help: "How many voters and witnesses commit a write; a majority by default.", transform: CommitQuorum.argument)
  var commitQuorum: CommitQuorum?
  @Option(help: "The number of learners.")
  var learners = 0
  @Option(help: "The number of secretaries.")
  var secretaries = 0
  @Option(help: "The number of observers.")
  var observers = 0
  @Option(help: "The number of spare nodes, which get a file and can be added later.")
  var spares = 0
  @Option(help: "The sites, separated by commas.")
  var sites = "local"
  @Option(help: "The base port.")
  var basePort: UInt16 = 7_100
  @Option(help: "The time between heartbeats in milliseconds; election timeouts are 7 to 14 times as long.")
  var heartbeat: Int64 = 100
  @Option(help: "A member takes a snapshot whenever it has applied this many entries.")
  var snapshotEvery = 100_000
  @Option(help: "The store that holds each member's keys.")
  var store = TableKind.memory

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    do {
      let nodes = try nodes()
      try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
      for node in nodes { try node.write(to: directory) }
      return CommandOutcome(output: nodes.map(\.line))
    } catch let problem as CommandProblem {
      return CommandOutcome(errors: [problem.text], code: .unusable)
    } catch {
      return CommandOutcome(errors: ["\(directory): \(ErrorText.reason(error))"], code: .unusable)
    }
  }

  /// The configurations of the new cluster's nodes, as the options specify.
  func nodes() throws(CommandProblem) -> [NodeConfiguration] {
    let names = sites.split(separator: ",").map(String.init)
    let members = voters + witnesses + learners
    let count = members + secretaries + observers + spares
    guard voters >= 1, witnesses >= 0, learners >= 0, secretaries >= 0, observers >= 0, spares >= 0, !names.isEmpty,
      heartbeat >= 1,
      snapshotEvery >= 1, Int(basePort) + 10 * count + 2 <= 65_535
    else {
      throw CommandProblem(
        text: "expected at least one voter and one site, and ports up to 65535 for \(count) nodes", code: .unusable)
    }
    guard TableKind.available.contains(store) else {
      throw CommandProblem(
        text: "--store: found \(store.rawValue), expected memory: this binary was built without the RocksDB trait",
        code: .unusable)
    }
    var roles =
      [StartRole](repeating: .voter, count: voters + witnesses) + [StartRole](repeating: .learner, count: learners)
    roles +=
      [StartRole](repeating: .secretary, count: secretaries) + [StartRole](repeating: .observer, count: observers)
    roles += [StartRole](repeating: .voter, count: spares)
    var generator = SystemRandomNumberGenerator()
    let cluster = ClusterID(high: generator.next(), low: generator.next())
    var nodes = roles.enumerated().map { place, role in known(place + 1, role, at: names[place % names.count]) }
    for place in voters..<voters + witnesses { nodes[place].isWitness = true }
    let files = nodes.map { file(for: $0, among: Array(nodes.prefix(members)), cluster, names) }
    if let problem = files[0].quorumProblem { throw CommandProblem(text: problem, code: .unusable) }
    return files
  }

  private func known(_ number: Int, _ role: StartRole, at site: String) -> KnownNode {
    let port = basePort + UInt16(10 * number)
    return KnownNode(
      node: NodeID(UInt32(number)), role: role, site: site, address: NetworkAddress(host: "127.0.0.1", port: port),
      clients: role == .secretary ? nil : NetworkAddress(host: "127.0.0.1", port: port + 1))
  }

  private func file(
    for node: KnownNode, among members: [KnownNode], _ cluster: ClusterID, _ sites: [String]
  ) -> NodeConfiguration {
    var configuration = NodeConfiguration()
    configuration.cluster = cluster
    (configuration.node, configuration.role, configuration.site) = (node.node, node.role, node.site)
    configuration.sites = sites
    (configuration.listen, configuration.clients) = (node.address, node.clients)
    configuration.status = NetworkAddress(host: "127.0.0.1", port: node.address.port + 2)
    if node.role.isMember {
      configuration.data = "data-\(node.node.rawValue)"
      configuration.store = store
    }
    (configuration.nodes, configuration.commitQuorum) = (members, commitQuorum)
    configuration.group.raft.heartbeatInterval = .milliseconds(heartbeat)
    configuration.group.raft.electionTimeout = .milliseconds(7 * heartbeat)...(.milliseconds(14 * heartbeat))
    configuration.group.relay.timeout = .milliseconds(3 * heartbeat)
    // Less than a loopback round trip, so one client's sequential reads never wait for it.
    configuration.group.raft.readBatchInterval = .microseconds(50)
    // Longer than a commit within a site, where only one batch is in flight at a time.
    configuration.group.raft.writeBatchInterval = .milliseconds(2)
    // Even a quarter of this is longer than a commit within a site.
    configuration.group.raft.thriftInterval = .milliseconds(10)
    // Longer than an fsync on a fast disk.
    configuration.group.busyPoll = .microseconds(500)
    configuration.group.snapshotEvery = snapshotEvery
    return configuration
  }
}

extension NodeConfiguration {
  /// Writes a new node's `node-<n>.yaml`, which must not exist.
  func write(to directory: String) throws {
    try NewFile.write(NodeFile.yaml(self), to: "\(directory)/node-\(node.rawValue).yaml")
  }

  /// A one-line summary of the node.
  var line: String {
    "node \(node.rawValue)  \(bootstrap.isWitness(node) ? "witness" : "\(role)") at \(site)  \(listen)"
  }
}

extension TableKind: ExpressibleByArgument {}
