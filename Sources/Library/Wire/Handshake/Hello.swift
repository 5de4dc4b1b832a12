import Raft

/// The handshake: the first frame from the end that opened a connection. No other frame is sent before the reply.
package struct Hello: Hashable, Sendable {
  /// The magic number in the first eight bytes of the body: the letters `eraft` and three zeros.
  static let magic: UInt64 = 0x0000_0074_6661_7265
  /// The version of the protocol: which frames there are, and their fields. Nodes speak no other, so raise it with every change.
  package static let version: UInt16 = 5
  /// The most entries of ``knownStorage``, which must fit into the limit of a handshake.
  package static let mostKnownStorage = 64

  /// The cluster that the sender wants to reach.
  package var cluster: ClusterID
  /// The node that the sender expects to reach; nil for any.
  package var receiver: NodeID?
  /// The sender's identity.
  package var sender: Sender
  /// How many groups the sender has, or knows of.
  package var groupCount: UInt16
  /// The sender's process, if it is a member; nil for others.
  package var run: MemberRun?
  /// The storage IDs that a member knows of other members, for a receiver that it has never met.
  package var knownStorage: [NodeID: UInt64] = [:]

  /// The kind of peer that opens a connection.
  package enum Sender: Hashable, Sendable {
    /// A node of the cluster.
    case node(NodeIntroduction)
    /// A client.
    case client
    /// An administrator, or a coordinator that moves shards between groups.
    case administrator
  }

  package init(
    cluster: ClusterID, receiver: NodeID?,
    sender: Sender, groupCount: UInt16, run: MemberRun? = nil
  ) {
    self.cluster = cluster
    self.receiver = receiver
    self.sender = sender
    self.groupCount = groupCount
    self.run = run
  }

  /// A node's reply: a welcome or a rejection.
  ///
  /// It checks the cluster, the expected node, and that the sender is not the node itself. The host
  /// checks that the sender is known, and authenticates it.
  package func answer(
    by node: NodeIntroduction, of cluster: ClusterID, groupCount: UInt16
  ) -> HelloReply {
    guard self.cluster == cluster else { return .refused(.otherCluster(cluster)) }
    if let receiver, receiver != node.node { return .refused(.otherNode(node.node)) }
    if case .node(let sender) = sender, sender.node == node.node { return .refused(.ownIdentity(node.node)) }
    return .accepted(Welcome(node: node, groupCount: groupCount))
  }
}

/// The handshake reply: the first frame from the end that accepted the connection.
package enum HelloReply: Hashable, Sendable {
  /// The connection is accepted.
  case accepted(Welcome)
  /// The connection is rejected, and is closed after this frame.
  case refused(HandshakeRejection)
}

/// What a node says about itself when it accepts a handshake.
package struct Welcome: Hashable, Sendable {
  /// The responder's identity.
  package var node: NodeIntroduction
  /// How many groups it has.
  package var groupCount: UInt16
  /// The responder's process, if it is a member; nil for others.
  package var run: MemberRun?

  package init(node: NodeIntroduction, groupCount: UInt16, run: MemberRun? = nil) {
    self.node = node
    self.groupCount = groupCount
    self.run = run
  }
}

/// Why a handshake is rejected.
package enum HandshakeRejection: Error, Hashable, Sendable, CustomStringConvertible {
  /// The responder speaks this other version of the protocol.
  case otherVersion(UInt16)
  /// The responder belongs to this other cluster.
  case otherCluster(ClusterID)
  /// The responder is this node, and the sender expected another.
  case otherNode(NodeID)
  /// The sender has the responder's own node ID.
  case ownIdentity(NodeID)
  /// The sender's incarnation is stale: the responder knows this later one, or other storage under the same node ID.
  case staleIncarnation(known: UInt64)
  /// The responder does not know the sender, or its certificate names another node.
  case unknownSender
  /// The responder has reached its connection limit.
  case tooManyConnections
  /// The responder is shutting down.
  case stopping
  /// Another process, with start count `start` and at this address, runs on a copy of the sender's data directory.
  case copyRuns(start: UInt64, at: String)
  /// The sender's data directory is an old copy: the responder has seen start count `start`, which is at least the
  /// sender's own.
  case oldCopy(start: UInt64)
  /// The two founded the group with different voters, witnesses or commit quorums, so their quorums need not meet.
  case otherFounding
  /// The two know different storage of this member, which may have helped each side to commit a log of its own.
  case otherHistory(NodeID)

  package var description: String {
    switch self {
    case .otherVersion(let version):
      "the peer speaks protocol \(version), this program \(Hello.version): all nodes and tools must be of one release"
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
    case .otherFounding:
      "the two nodes were created with different voters, witnesses or commit_quorum: these must be the same in all "
        + "founders' files; remove the member whose file was wrong, and add its machine under a new node ID"
    case .otherHistory(let node):
      "the two nodes have met \(node) with different data directories, so their logs may contradict each other: decide "
        + "which data to keep, and recover the group from it with `eraft admin recover`"
    }
  }
}
