import Raft
import RaftReplica

/// How a node stands in one group.
package struct NodeStatus: Hashable, Sendable {
  /// Who it is.
  package var node: NodeIntroduction
  /// The part that it plays now.
  package var part: Responder
  /// Its term, or the newest that a stateless node has heard of.
  package var term: Term
  /// The leader of that term as far as the node knows.
  package var leader: NodeID?
  /// The first entry that its log still has.
  package var firstIndex: LogIndex
  /// The last entry of its log, or what a stateless node holds.
  package var lastIndex: LogIndex
  /// Its commit index.
  package var commitIndex: LogIndex
  /// The last entry that its state contains.
  package var appliedIndex: LogIndex
  /// The last entry that its newest snapshot covers; zero when there is none.
  package var snapshotIndex: LogIndex
  /// The configuration in force at the node; nil for nodes that have none.
  package var configuration: Configuration?
  /// What a leader knows of the members, in order of their numbers.
  package var members: [Member]
  /// The fleet that works for a leader, in order of numbers.
  package var fleet: [FleetNode]
  /// Whether the node is about to leave.
  package var isRetiring: Bool
  /// Why the node stopped for good; nil when it did not.
  package var fault: String?
  /// What is wrong with the node's disk, and what follows from that; nil when nothing is, and from versions that do not say.
  package var diskTrouble: String?
  /// Where nodes of the cluster are as far as this one knows, itself included; empty from versions that do not say.
  package var addresses: [PeerAddress]

  /// A member as its leader knows it.
  package struct Member: Hashable, Sendable {
    /// The member.
    package var node: NodeID
    /// The last entry known to be durable there.
    package var match: LogIndex
    /// The next entry to send.
    package var next: LogIndex
    /// Whether it was heard from within an election timeout.
    package var isActive: Bool
    /// How it is sent what it lacks; nil for the leader itself, and from nodes of versions that do not say.
    package var sending: Sending?

    /// Makes a line.
    package init(node: NodeID, match: LogIndex, next: LogIndex, isActive: Bool, sending: Sending? = nil) {
      self.node = node
      self.match = match
      self.next = next
      self.isActive = isActive
      self.sending = sending
    }
  }

  /// How a leader sends a member what it lacks.
  package enum Sending: Hashable, Sendable {
    /// One message at a time, until the leader knows where the logs agree, or because the member does not answer.
    case probing
    /// Entries, several messages ahead.
    case replicating
    /// A snapshot: how many of its bytes are there.
    case snapshot(received: UInt64, of: UInt64)
  }

  /// A secretary, or an observer that takes its feed from the node.
  package struct FleetNode: Hashable, Sendable {
    /// The node.
    package var node: NodeID
    /// Secretary or observer.
    package var role: StartRole
    /// How many followers or observers it serves.
    package var serves: UInt16
    /// Whether it is about to leave.
    package var isRetiring: Bool

    /// Makes a line.
    package init(node: NodeID, role: StartRole, serves: UInt16, isRetiring: Bool) {
      self.node = node
      self.role = role
      self.serves = serves
      self.isRetiring = isRetiring
    }
  }

  /// Makes a status of a node that has nothing yet; the rest is set field by field.
  package init(node: NodeIntroduction, part: Responder) {
    self.node = node
    self.part = part
    term = .zero
    leader = nil
    firstIndex = .zero
    lastIndex = .zero
    commitIndex = .zero
    appliedIndex = .zero
    snapshotIndex = .zero
    configuration = nil
    members = []
    fleet = []
    isRetiring = false
    fault = nil
    diskTrouble = nil
    addresses = []
  }
}
