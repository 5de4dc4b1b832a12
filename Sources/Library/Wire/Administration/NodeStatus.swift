import Raft
import RaftReplica

/// A node's status in one group.
package struct NodeStatus: Hashable, Sendable {
  /// The node's identity.
  package var node: NodeIntroduction
  /// Its current role.
  package var part: Responder
  /// Its term, or the newest that a stateless node has heard of.
  package var term: Term
  /// The leader of that term as far as the node knows.
  package var leader: NodeID?
  /// The first index of its log after compaction.
  package var firstIndex: LogIndex
  /// The last entry of its log, or what a stateless node holds.
  package var lastIndex: LogIndex
  package var commitIndex: LogIndex
  package var appliedIndex: LogIndex
  /// The last entry that its newest snapshot covers; zero when there is none.
  package var snapshotIndex: LogIndex
  /// The configuration in force at the node; nil for nodes that have none.
  package var configuration: Configuration?
  /// On a leader, the members' progress, ordered by node ID.
  package var members: [Member]
  /// On a leader, its fleet, ordered by node ID.
  package var fleet: [FleetNode]
  /// Whether the node is about to leave.
  package var isRetiring: Bool
  /// Why the node stopped permanently; nil if it is running.
  package var fault: String?
  /// The node's disk problem and its consequences; nil if there is none.
  package var diskTrouble: String?
  /// The node addresses that this node knows, including its own.
  package var addresses: [PeerAddress]
  /// Whether the node knows that it was removed from the group.
  package var isRemoved = false
  /// A member's priority as leader; nil for other nodes.
  package var priority: UInt8?
  /// On a leader, the other voters in the order in which they should succeed it.
  package var successors: [NodeID] = []
  /// On a leader, whether it rejects writes because a witness's log is full.
  package var isWitnessFull = false
  /// On a witness, the last entry that it knows every full voter to have.
  package var lastOnAllFullVoters = LogIndex.zero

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
    /// Its replication mode; nil for the leader itself.
    package var sending: Sending?
    /// The time since its last reply, or zero unless it has missed a heartbeat; nil if it never replied to this leader.
    package var silence: TimeSpan?

    package init(node: NodeID, match: LogIndex, next: LogIndex, isActive: Bool, sending: Sending? = nil) {
      self.node = node
      self.match = match
      self.next = next
      self.isActive = isActive
      self.sending = sending
    }
  }

  /// How a leader replicates to a member.
  package enum Sending: Hashable, Sendable {
    /// One message at a time, until the leader knows where the logs match, or because the member does not respond.
    case probing
    /// Pipelined appends.
    case replicating
    /// A snapshot transfer, and how many bytes have arrived.
    case snapshot(received: UInt64, of: UInt64)
  }

  /// A secretary, or an observer that takes its feed from the node.
  package struct FleetNode: Hashable, Sendable {
    package var node: NodeID
    /// Secretary or observer.
    package var role: StartRole
    /// How many followers or observers it serves.
    package var serves: UInt16
    /// Whether it is about to leave.
    package var isRetiring: Bool

    package init(node: NodeID, role: StartRole, serves: UInt16, isRetiring: Bool) {
      self.node = node
      self.role = role
      self.serves = serves
      self.isRetiring = isRetiring
    }
  }

  /// Creates the status of an empty node; the other fields are set individually.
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
