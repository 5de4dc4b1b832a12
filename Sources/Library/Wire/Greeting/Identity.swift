import Raft

/// A version of the protocol: which frames there are and which fields they have.
///
/// The two ends of a connection speak the highest version that both know. Within a version bodies may grow at their
/// end, so that a new version is needed only where an old reader would misunderstand.
package struct ProtocolVersion: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The version as a plain number.
  package var rawValue: UInt16

  /// Makes a version from a plain number.
  package init(_ rawValue: UInt16) { self.rawValue = rawValue }

  /// The version from which on nodes know transactions: as requests, as entries of the log and in snapshots.
  package static let transactions = ProtocolVersion(2)
  /// The newest version that this code speaks.
  package static let current = transactions
  /// All versions that this code speaks.
  package static let supported = ProtocolVersion(1)...current

  /// Orders by number.
  package static func < (left: ProtocolVersion, right: ProtocolVersion) -> Bool { left.rawValue < right.rawValue }

  /// The value as text.
  package var description: String { "\(rawValue)" }
}

/// The role that a process was started in.
package enum StartRole: UInt8, Hashable, Sendable, CaseIterable {
  /// A member that votes.
  case voter = 1
  /// A member that receives the log and does not vote.
  case learner = 2
  /// A stateless node that passes the leader's entries on.
  case secretary = 3
  /// A stateless node that answers reads.
  case observer = 4

  /// Whether nodes of the role have a log and a place in the configuration.
  package var isMember: Bool { self == .voter || self == .learner }
}

/// One run of a member's process. Two that are alive at once under one number run on copies of one data directory.
package struct MemberRun: Hashable, Sendable {
  /// How often the member was started on its storage, this time included. Copies may count to the same number.
  package var start: UInt64
  /// A number that the process drew when it began.
  package var mark: UInt64

  /// Makes a run.
  package init(start: UInt64, mark: UInt64) {
    self.start = start
    self.mark = mark
  }
}

/// Who a node is and where it stands.
package struct NodeIntroduction: Hashable, Sendable {
  /// The node.
  package var node: NodeID
  /// Which storage a member runs on, or which start of a stateless node this is.
  package var incarnation: UInt64
  /// The role that it was started in.
  package var role: StartRole
  /// Nodes with the same number are near each other.
  package var locality: Locality
  /// The name of its site.
  package var site: String

  /// Makes an introduction.
  package init(node: NodeID, incarnation: UInt64, role: StartRole, locality: Locality, site: String) {
    self.node = node
    self.incarnation = incarnation
    self.role = role
    self.locality = locality
    self.site = site
  }
}
