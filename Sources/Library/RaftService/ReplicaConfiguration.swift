public import Raft
@_exported public import RaftFiles
import RaftNodeConfig
@_exported public import RaftTransport
import RaftWire

/// The identity, group and settings of a replica.
public struct ReplicaConfiguration: Sendable {
  /// The group's name, which must be the same on all its nodes. Nodes with different group names reject each other.
  public var group: String
  /// The node ID. It must be unique in the group, and never reused after the node is removed.
  public var node: NodeID
  /// The node's role in its group.
  public var kind = NodeKind.member
  /// The ID of the node's site. Relays serve their own site, and replicas prefer to catch up from it.
  public var locality = Locality(0)
  /// How much this member is preferred as leader: leadership moves to the healthy voter with the highest priority, and one with
  /// priority 0 leads only until another can. Not for a node with several ``groups``.
  public var priority = RaftNode.defaultPriority
  /// The addresses of the group's initial members: `10.0.0.1:7000`, or a host name and a port.
  public var members: [NodeID: String]
  /// Those of the initial ``members`` that are witnesses: they vote and store the log, but apply no command and serve no query.
  /// The same on all of them. Not with several ``groups``.
  public var witnesses: Set<NodeID> = []
  /// The commit quorum with which the group starts, the same on all initial members. Not with several ``groups``.
  public var commitQuorum = CommitQuorum.majority
  /// The directory for the node's log and snapshots. Unused with ``files``, and by secretaries and observers.
  public var directory: String
  /// Custom storage for the log and snapshots; nil uses ``directory``.
  public var files: (any LogFiles)?
  /// Whether this is the node's first start. Later starts need its directory intact: a node that lost it has forgotten
  /// its votes and acknowledgements, and must be replaced by a node with a new ID.
  public var isFirstStart = false
  /// The address on which the node listens for peers; nil uses its entry in ``members``. Required for a node that joins
  /// later.
  public var listen: String?
  /// The number of groups that the node is a member of, such as one per shard. Each has its own state machine, leader
  /// and log. Groups share connections and fsyncs, and an idle group costs nothing. The value must be the same on all
  /// nodes and can never change.
  public var groups = 1
  /// A custom transport, the same on all nodes; nil uses TCP. With a custom transport, addresses are strings of at most
  /// 1,024 bytes that the transport interprets.
  public var transport: (any NodeTransport)?
  /// The files for mutual TLS. Nil means plaintext, which is accepted only on loopback or over ``transport``, which is
  /// then responsible for authenticating peers.
  public var certificates: Certificates?
  /// The loopback address on which the node serves Prometheus metrics; nil disables the endpoint.
  public var status: String?
  /// The protocol settings: timeouts, batching and read confirmation. The defaults are the core's, except for a
  /// `writeBatchInterval` of 2 ms and a `thriftInterval` of 10 ms.
  public var settings = {
    var settings = Settings()
    settings.writeBatchInterval = .milliseconds(2)
    settings.thriftInterval = .milliseconds(10)
    return settings
  }()
  /// The number of applied commands between two snapshots; 0 disables snapshots.
  public var snapshotEvery = 10_000
  /// The number of commands before a snapshot that stay in the log for slightly lagging members.
  public var keepEntries = 5_000
  /// The maximum staleness of a read with ``Freshness/bounded``.
  public var boundedAge = Duration.seconds(1)
  /// How long the node polls for more input before it sleeps, as long as input keeps arriving within that time; at most
  /// 10 ms. Polling lowers latency, and can use a whole CPU core.
  public var busyPoll = Duration.zero

  /// Creates a configuration with defaults for all other properties.
  public init(group: String, node: NodeID, members: [NodeID: String], directory: String, isFirstStart: Bool = false) {
    self.group = group
    self.node = node
    self.members = members
    self.directory = directory
    self.isFirstStart = isFirstStart
  }

  /// Creates the configuration of a node that keeps its log in custom storage.
  public init(group: String, node: NodeID, members: [NodeID: String], files: any LogFiles, isFirstStart: Bool = false) {
    self.init(group: group, node: node, members: members, directory: files.path, isFirstStart: isFirstStart)
    self.files = files
  }

  /// Creates the configuration of a diskless node, which can join and leave at any time. The members learn of it when
  /// it connects. `listen` is its own address.
  public init(group: String, node: NodeID, _ kind: NodeKind, listen: String, members: [NodeID: String]) {
    self.init(group: group, node: node, members: members, directory: "")
    self.kind = kind
    self.listen = listen
  }

  /// The PEM files with which nodes authenticate each other; `eraft certs` generates them.
  public struct Certificates: Hashable, Sendable {
    /// The node's certificate, issued to `node-<ID>.eraft`.
    public var certificate: String
    /// Its private key.
    public var key: String
    /// The authority that signed the certificates of all nodes.
    public var authority: String

    /// Creates the set from three file paths.
    public init(certificate: String, key: String, authority: String) {
      self.certificate = certificate
      self.key = key
      self.authority = authority
    }
  }
}

/// A node's role in its group.
public enum NodeKind: Hashable, Sendable, CaseIterable {
  /// Keeps the log and the state on disk, and votes.
  case member
  /// Keeps a copy of the state in memory and serves reads, so that the leader's work does not grow with them.
  case observer
  /// Relays the leader's log to members, so that the leader sends it only once.
  case secretary
}

/// The consistency level of a read.
public enum Freshness: Hashable, Sendable, CaseIterable {
  /// The read reflects every command that completed before it began. It costs a round trip between the leader and a
  /// majority, or none with `Settings.ReadConfirmation.lease`.
  case linearizable
  /// The read reflects every command that completed more than ``ReplicaConfiguration/boundedAge`` ago.
  case bounded
  /// The read sees this node's state, however stale.
  case local
}

extension GroupID: ExpressibleByIntegerLiteral {
  /// Creates a group ID from an integer literal.
  public init(integerLiteral value: UInt16) { self.init(value) }
}

extension NodeID: ExpressibleByIntegerLiteral {
  /// Creates a node ID from an integer literal.
  public init(integerLiteral value: UInt32) { self.init(value) }
}

extension ReplicaConfiguration {
  /// Converts to the runtime's configuration.
  ///
  /// Throws ``ReplicaError`` if it is invalid.
  func nodeConfiguration() throws(ReplicaError) -> NodeConfiguration {
    var result = NodeConfiguration()
    result.cluster = ReplicaConfiguration.cluster(of: group)
    result.node = node
    result.sites = [result.site] + (0..<locality.rawValue).map { "locality-\($0 + 1)" }
    result.site = result.sites[Int(locality.rawValue)]
    switch kind {
    case .member: result.data = directory
    case .observer: result.role = .observer
    case .secretary: result.role = .secretary
    }
    guard node <= NodeID.largest else {
      throw .configuration("node: found \(node), expected at most \(NodeID.largest)")
    }
    guard (1...Int(UInt16.max)).contains(groups) else {
      throw .configuration("groups: found \(groups), expected a number from 1 to \(UInt16.max)")
    }
    guard kind == .member || groups == 1 else {
      throw .configuration("groups: found \(groups) for a node that is not a member, expected 1")
    }
    guard kind == .member || members[node] == nil else {
      throw .configuration("kind: found \(kind) for \(node), expected a member, since `members` lists it")
    }
    guard priority == RaftNode.defaultPriority || kind == .member && groups == 1 else {
      throw .configuration("priority: found \(priority), expected 1 unless the node is a member of exactly one group")
    }
    result.groupCount = groups
    if kind == .member { result.priority = Int(priority) }
    guard !members.isEmpty else {
      throw .configuration("members: found none, expected the group's initial members")
    }
    for (member, address) in members.sorted(by: { $0.key < $1.key }) {
      result.nodes.append(KnownNode(node: member, address: try place(address, "members[\(member)]")))
      result.nodes[result.nodes.count - 1].isWitness = witnesses.contains(member)
    }
    if let stranger = witnesses.subtracting(members.keys).min() {
      throw .configuration("witnesses: found \(stranger), expected only nodes that `members` lists")
    }
    result.commitQuorum = commitQuorum
    if let problem = result.quorumProblem { throw .configuration("witnesses, commitQuorum: \(problem)") }
    guard let own = listen ?? members[node] else {
      throw .configuration("listen: found none, expected an address: \(node) is not among the members")
    }
    result.listen = try place(own, "listen")
    if let certificates {
      var files = TLSFiles()
      (files.certificate, files.key) = (certificates.certificate, certificates.key)
      files.authority = certificates.authority
      result.tls = files
    }
    if let status {
      let address = try read(status, "status", isPublic: false)
      guard address.isLoopback else { throw .configuration("status: found \(address), expected a loopback address") }
      result.status = address
    }
    for (key, count) in [("snapshotEvery", snapshotEvery), ("keepEntries", keepEntries)] where count < 0 {
      throw .configuration("\(key): found \(count), expected a non-negative number")
    }
    guard settings.heartbeatInterval < settings.electionTimeout.lowerBound else {
      throw .configuration(
        "settings: found heartbeats every \(settings.heartbeatInterval), expected less than the election timeout, "
          + "\(settings.electionTimeout.lowerBound)")
    }
    result.group.busyPoll = TimeSpan(busyPoll)
    guard (.zero...GroupSettings.longestBusyPoll).contains(result.group.busyPoll) else {
      throw .configuration("busyPoll: found \(result.group.busyPoll), expected 0 to \(GroupSettings.longestBusyPoll)")
    }
    (result.group.raft, result.group.relay) = (settings, RelayPlan(settings))
    if let problem = result.followerRelayProblem { throw .configuration("settings.followersRelay: \(problem)") }
    if let problem = result.readLeaseProblem { throw .configuration("settings.readLeases: \(problem)") }
    result.group.witnessLog = settings.witnessLogBytes
    result.group.snapshotEvery = snapshotEvery
    result.group.keepEntries = keepEntries
    result.group.boundedAge = TimeSpan(boundedAge)
    return result
  }

  /// Converts a node's address to the runtime's form.
  func place(_ text: String, _ key: String, isPublic: Bool = true) throws(ReplicaError) -> NetworkAddress {
    guard transport != nil else { return try read(text, key, isPublic: isPublic) }
    let longest = FrameLimits().textBytes
    guard (1...longest).contains(text.utf8.count) else {
      throw .configuration("\(key): found an address of \(text.utf8.count) bytes, expected 1 to \(longest)")
    }
    return NetworkAddress(host: text, port: 0)
  }

  private func read(_ text: String, _ key: String, isPublic: Bool = true) throws(ReplicaError) -> NetworkAddress {
    guard let address = NetworkAddress(text) else {
      throw .configuration("\(key): found \(text), expected host:port, such as 127.0.0.1:7001")
    }
    guard !isPublic || certificates != nil || address.isLoopback else {
      throw .configuration("\(key): found \(text) without `certificates`, expected a loopback address or certificates")
    }
    return address
  }

  /// The cluster ID for a group's name. It never equals that of a key-value cluster, so their nodes reject each other.
  static func cluster(of group: String) -> ClusterID {
    func half(_ seed: UInt64) -> UInt64 {
      group.utf8.reduce(RandomSource.mix(seed)) { RandomSource.mix($0 ^ UInt64($1) &* 0x0100_0000_01B3) }
    }
    return ClusterID(high: half(0x5265_706C), low: half(0x6963_6173))
  }
}

extension TimeSpan {
  /// Converts a duration with nanosecond precision, saturating at the maximum.
  init(_ duration: Duration) {
    let (seconds, attoseconds) = duration.components
    let (whole, isTooLong) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
    let (nanoseconds, isJustTooLong) = whole.addingReportingOverflow(attoseconds / 1_000_000_000)
    self.init(nanoseconds: isTooLong || isJustTooLong ? (seconds < 0 ? .min : .max) : nanoseconds)
  }
}
