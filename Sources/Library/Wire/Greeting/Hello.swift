import Raft

/// The first frame of whoever opened a connection. No other frame is sent before it is answered.
package struct Hello: Hashable, Sendable {
  /// The first eight bytes of the body, the letters `eraft` and three zeros: whatever begins otherwise is no peer.
  static let magic: UInt64 = 0x0000_0074_6661_7265

  /// The versions that the sender speaks.
  package var versions: ClosedRange<ProtocolVersion>
  /// The cluster that the sender wants to reach.
  package var cluster: ClusterID
  /// Whom the sender takes the other end for; nil when anyone will do.
  package var receiver: NodeID?
  /// Who speaks.
  package var sender: Sender
  /// How many groups the sender has, or knows of.
  package var groupCount: UInt16
  /// Which process of a member speaks; nil for others, and from members of earlier versions.
  package var run: MemberRun?

  /// Who opens a connection.
  package enum Sender: Hashable, Sendable {
    /// A node of the cluster.
    case node(NodeIntroduction)
    /// A client of the store.
    case client
    /// Whoever administers the cluster, or moves keys between its groups.
    case administrator
  }

  /// Makes a greeting.
  package init(
    versions: ClosedRange<ProtocolVersion> = ProtocolVersion.supported, cluster: ClusterID, receiver: NodeID?,
    sender: Sender, groupCount: UInt16, run: MemberRun? = nil
  ) {
    self.versions = versions
    self.cluster = cluster
    self.receiver = receiver
    self.sender = sender
    self.groupCount = groupCount
    self.run = run
  }

  /// What a node answers: the version to speak, or why the connection is of no use.
  ///
  /// It checks the versions, the cluster, whom the sender expects, and that the sender is not the node itself. That the
  /// sender is known, and entitled to its identity, is for the host to check.
  package func answer(
    by node: NodeIntroduction, of cluster: ClusterID, groupCount: UInt16,
    speaking own: ClosedRange<ProtocolVersion> = ProtocolVersion.supported
  ) -> HelloReply {
    let version = min(versions.upperBound, own.upperBound)
    guard version >= max(versions.lowerBound, own.lowerBound) else { return .refused(.noCommonVersion(own)) }
    guard self.cluster == cluster else { return .refused(.otherCluster(cluster)) }
    if let receiver, receiver != node.node { return .refused(.otherNode(node.node)) }
    if case .node(let sender) = sender, sender.node == node.node { return .refused(.ownIdentity(node.node)) }
    return .accepted(Welcome(version: version, node: node, groupCount: groupCount))
  }
}

/// The first frame of the end that was called.
package enum HelloReply: Hashable, Sendable {
  /// The connection is of use.
  case accepted(Welcome)
  /// It is not, and is closed after this frame.
  case refused(HelloRefusal)
}

/// What a node says of itself to whoever greeted it.
package struct Welcome: Hashable, Sendable {
  /// The version that both ends speak from now on.
  package var version: ProtocolVersion
  /// Who answers.
  package var node: NodeIntroduction
  /// How many groups it has.
  package var groupCount: UInt16
  /// Which process of a member answers; nil for others, and from members of earlier versions.
  package var run: MemberRun?

  /// Makes an answer.
  package init(version: ProtocolVersion, node: NodeIntroduction, groupCount: UInt16, run: MemberRun? = nil) {
    self.version = version
    self.node = node
    self.groupCount = groupCount
    self.run = run
  }
}

/// Why a connection is of no use.
package enum HelloRefusal: Error, Hashable, Sendable, CustomStringConvertible {
  /// There is no version that both ends speak; these are the refuser's.
  case noCommonVersion(ClosedRange<ProtocolVersion>)
  /// The refuser belongs to this cluster.
  case otherCluster(ClusterID)
  /// The refuser is this node, and the sender wanted another one.
  case otherNode(NodeID)
  /// The sender has the refuser's own identifier.
  case ownIdentity(NodeID)
  /// The sender's incarnation is over: the refuser knows of this later one, or of other storage under the identifier.
  case staleIncarnation(known: UInt64)
  /// The refuser does not know the sender, or its certificate is another's.
  case unknownSender
  /// The refuser has as many connections as it takes.
  case tooManyConnections
  /// The refuser is about to stop.
  case stopping
  /// The sender runs on a copy of a data directory that another process runs on, which was started for the `start`th time
  /// and is reached at an address. Only a sender that said which process it is gets this answer.
  case copyRuns(start: UInt64, at: String)
  /// The sender's data directory is an old copy: the refuser has spoken with a process that was started for the `start`th
  /// time on it, which is no less than the sender's own count. Only a sender that said which process it is gets this answer.
  case oldCopy(start: UInt64)

  /// The value as a sentence.
  package var description: String {
    switch self {
    case .noCommonVersion(let versions):
      "the peer speaks versions \(versions.lowerBound) to \(versions.upperBound) of the protocol, "
        + "this program \(ProtocolVersion.supported.lowerBound) to \(ProtocolVersion.supported.upperBound)"
    case .otherCluster(let cluster): "the peer belongs to cluster \(cluster)"
    case .otherNode(let node): "the peer is \(node), not the expected node"
    case .ownIdentity(let node): "the peer is \(node) and so is the caller: the node ID is in use twice"
    case .staleIncarnation(let known):
      "the peer knows incarnation \(known) of the caller, which has another one: a member that lost its directory needs a "
        + "new number"
    case .unknownSender: "the peer does not know the caller"
    case .tooManyConnections: "the peer has reached its connection limit"
    case .stopping: "the peer is shutting down"
    case .copyRuns(let start, let address):
      "another process, at \(address), runs on a copy of this node's data directory (its start \(start))"
    case .oldCopy(let start):
      "this node's data directory is an old copy: the peer has already seen its start \(start)"
    }
  }
}
