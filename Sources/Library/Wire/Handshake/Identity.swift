import Raft

/// The role that a process was started in.
package enum StartRole: UInt8, Hashable, Sendable, CaseIterable {
  /// A member that votes.
  case voter = 1
  /// A member that receives the log and does not vote.
  case learner = 2
  /// A stateless node that relays the leader's entries.
  case secretary = 3
  /// A stateless node that answers reads.
  case observer = 4

  /// Whether nodes of the role have a log and a place in the configuration.
  package var isMember: Bool { self == .voter || self == .learner }
}

/// One run of a member's process. Two live runs with one node ID are using copies of one data directory.
package struct MemberRun: Hashable, Sendable {
  /// The number of times that the member has started on its storage, including this one. Copies may have equal counts.
  package var start: UInt64
  /// A random number that the process drew at startup.
  package var mark: UInt64
  /// A hash of the voters and the quorum that the member founded its group with; zero if it joined, or that is unknown.
  package var founding: UInt64

  package init(start: UInt64, mark: UInt64, founding: UInt64 = 0) {
    self.start = start
    self.mark = mark
    self.founding = founding
  }
}

/// A node's identity and location.
package struct NodeIntroduction: Hashable, Sendable {
  package var node: NodeID
  /// A member's storage ID, or a stateless node's start number.
  package var incarnation: UInt64
  /// The role that it was started in.
  package var role: StartRole
  /// Nodes with the same locality are near each other.
  package var locality: Locality
  /// The name of its site.
  package var site: String

  package init(node: NodeID, incarnation: UInt64, role: StartRole, locality: Locality, site: String) {
    self.node = node
    self.incarnation = incarnation
    self.role = role
    self.locality = locality
    self.site = site
  }
}
