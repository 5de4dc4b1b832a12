public import Raft
import RaftDeployment
@_exported public import RaftFiles
@_exported public import RaftTransport
import RaftWire

/// Who a replica is, and whom it belongs to.
public struct ReplicaConfiguration: Sendable {
  /// The group's name, the same for all its nodes: those of groups with other names refuse each other.
  public var group: String
  /// The node's number, unique in the group and never used again once the node was removed.
  public var node: NodeID
  /// What the node does for its group.
  public var kind = NodeKind.member
  /// Where the members listen that the group began with: `10.0.0.1:7000`, or a name and a port.
  public var members: [NodeID: String]
  /// The directory of the node's log and snapshots; not used with ``files``, nor by nodes that are no members.
  public var directory: String
  /// Files of your own for log and snapshots; nil: those of ``directory``.
  public var files: (any LogFiles)?
  /// Whether this is the node's first start. Later ones need its directory as it was: a node that has lost it has forgotten what it
  /// promised, and is to be replaced by one with another number.
  public var isFirstStart = false
  /// Where the node listens for others; nil: where ``members`` says that it is. A node that joins later needs it.
  public var listen: String?
  /// How many groups the node is a member of, each with a state machine, a leader and a log of its own: one for each part of the data,
  /// say. They share connections and synchronisations of the disk, and one that nobody asks for anything costs nothing. All nodes have
  /// the same number, which never changes.
  public var groups = 1
  /// A transport of your own between the nodes, the same on all of them; nil: TCP. Addresses are texts that it understands then, of at
  /// most 1,024 bytes.
  public var transport: (any NodeTransport)?
  /// The files of mutual TLS; nil: plain text, which is accepted on loopback, and over ``transport``, which vouches for the other end then.
  public var certificates: Certificates?
  /// Where the node serves its metrics in the format of Prometheus, on loopback; nil: nowhere.
  public var status: String?
  /// How the node takes part in the protocol: timeouts, batches, how reads are confirmed. At first as the core has them, with a
  /// `writeBatchInterval` of 2 ms and a `thriftInterval` of 10 ms.
  public var settings = {
    var settings = Settings()
    settings.writeBatchInterval = .milliseconds(2)
    settings.thriftInterval = .milliseconds(10)
    return settings
  }()
  /// A snapshot is taken whenever this many commands were applied since the last one; 0: never.
  public var snapshotEvery = 10_000
  /// How many commands before a snapshot stay in the log for members that are a little behind.
  public var keepEntries = 5_000
  /// How old the state may be that answers a read with ``Freshness/bounded``.
  public var boundedAge = Duration.seconds(1)
  /// For how long the node looks for more input instead of sleeping, while input comes that soon: at most 10 ms. Callers
  /// get their answers sooner, and the node takes up to a whole processor meanwhile.
  public var busyPoll = Duration.zero

  /// Makes a configuration; everything else has a default.
  public init(group: String, node: NodeID, members: [NodeID: String], directory: String, isFirstStart: Bool = false) {
    self.group = group
    self.node = node
    self.members = members
    self.directory = directory
    self.isFirstStart = isFirstStart
  }

  /// Makes the configuration of a node whose log lies on files of your own.
  public init(group: String, node: NodeID, members: [NodeID: String], files: any LogFiles, isFirstStart: Bool = false) {
    self.init(group: group, node: node, members: members, directory: files.path, isFirstStart: isFirstStart)
    self.files = files
  }

  /// Makes the configuration of a node without a disk, which may come and go: the members learn of it when it connects to them. `listen` is
  /// its own address.
  public init(group: String, node: NodeID, _ kind: NodeKind, listen: String, members: [NodeID: String]) {
    self.init(group: group, node: node, members: members, directory: "")
    self.kind = kind
    self.listen = listen
  }

  /// The files by which nodes know each other, in PEM; `eraft certs` makes them.
  public struct Certificates: Hashable, Sendable {
    /// The node's certificate, which names it `node-<number>.eraft`.
    public var certificate: String
    /// Its private key.
    public var key: String
    /// The authority that signed the certificates of all nodes.
    public var authority: String

    /// Names the files.
    public init(certificate: String, key: String, authority: String) {
      self.certificate = certificate
      self.key = key
      self.authority = authority
    }
  }
}

/// What a node does for its group.
public enum NodeKind: Hashable, Sendable, CaseIterable {
  /// It keeps the log and the state on its disk, and votes.
  case member
  /// It has a copy of the state in memory, and answers questions: the leader's work does not grow with them.
  case observer
  /// It hands the leader's log on to the members, so that the leader sends it once.
  case secretary
}

/// How fresh a read is.
public enum Freshness: Hashable, Sendable, CaseIterable {
  /// It reflects every command that was answered before the read began. Takes a round trip between the leader and a
  /// majority, or none with `Settings.ReadConfirmation.lease`.
  case linearizable
  /// It reflects every command that was answered longer ago than ``ReplicaConfiguration/boundedAge``.
  case bounded
  /// It shows the state of this node, however old that is.
  case local
}

extension GroupID: ExpressibleByIntegerLiteral {
  /// Makes a group from its number in the source.
  public init(integerLiteral value: UInt16) { self.init(value) }
}

extension NodeID: ExpressibleByIntegerLiteral {
  /// Makes an identifier from a number in the source.
  public init(integerLiteral value: UInt32) { self.init(value) }
}

extension ReplicaConfiguration {
  /// The configuration as the runtime has it.
  ///
  /// Throws ``ReplicaError`` with what is wrong with it.
  func nodeConfiguration() throws(ReplicaError) -> NodeConfiguration {
    var result = NodeConfiguration()
    result.cluster = ReplicaConfiguration.cluster(of: group)
    result.node = node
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
      throw .configuration("groups: found \(groups) for a node that is no member, expected 1")
    }
    guard kind == .member || members[node] == nil else {
      throw .configuration("kind: found \(kind) for \(node), expected a member, which `members` says that it is")
    }
    result.groupCount = groups
    guard !members.isEmpty else {
      throw .configuration("members: found none, expected those that the group began with")
    }
    for (member, address) in members.sorted(by: { $0.key < $1.key }) {
      result.nodes.append(KnownNode(node: member, address: try place(address, "members[\(member)]")))
    }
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
      throw .configuration("\(key): found \(count), expected no negative number")
    }
    guard settings.heartbeatInterval < settings.electionTimeout.lowerBound else {
      throw .configuration(
        "settings: found heartbeats every \(settings.heartbeatInterval), expected less than the election timeout, "
          + "\(settings.electionTimeout.lowerBound)")
    }
    result.group.busyPoll = TimeSpan(busyPoll)
    guard (.zero...GroupPlan.longestBusyPoll).contains(result.group.busyPoll) else {
      throw .configuration("busyPoll: found \(result.group.busyPoll), expected 0 to \(GroupPlan.longestBusyPoll)")
    }
    result.group.raft = settings
    result.group.snapshotEvery = snapshotEvery
    result.group.keepEntries = keepEntries
    result.group.boundedAge = TimeSpan(boundedAge)
    return result
  }

  /// Where a node is, as the runtime has it.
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

  /// The cluster that a group's name stands for. No group that replicates keys has it, so that its nodes and these refuse each other.
  static func cluster(of group: String) -> ClusterID {
    func half(_ seed: UInt64) -> UInt64 {
      group.utf8.reduce(RandomSource.mix(seed)) { RandomSource.mix($0 ^ UInt64($1) &* 0x0100_0000_01B3) }
    }
    return ClusterID(high: half(0x5265_706C), low: half(0x6963_6173))
  }
}

extension TimeSpan {
  /// The span of a duration, to the nanosecond; the longest that there is for a longer one.
  init(_ duration: Duration) {
    let (seconds, attoseconds) = duration.components
    let (whole, isTooLong) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
    let (nanoseconds, isJustTooLong) = whole.addingReportingOverflow(attoseconds / 1_000_000_000)
    self.init(nanoseconds: isTooLong || isJustTooLong ? (seconds < 0 ? .min : .max) : nanoseconds)
  }
}
