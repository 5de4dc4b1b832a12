import Raft

/// Identifies a member's storage. Written once, when the storage is set up for a new member, and never rewritten.
///
/// A member that lost its disk has forgotten its votes and acknowledgements. Under its old node ID it could vote twice
/// in a term, or help elect a leader that is missing entries that it had acknowledged. So a node ID is bound to one
/// storage incarnation, and a host starts a server only on the storage that it expects. A lost disk requires a new node
/// ID and a configuration change.
package struct StorageIdentity: Hashable, Sendable, CustomStringConvertible {
  /// The cluster that the member belongs to.
  package var cluster: ClusterID
  /// The member.
  package var node: NodeID
  /// The storage ID, which is unique within a group.
  package var incarnation: UInt64

  package init(cluster: ClusterID, node: NodeID, incarnation: UInt64) {
    self.cluster = cluster
    self.node = node
    self.incarnation = incarnation
  }

  package var description: String { "\(node) of cluster \(cluster) on storage \(incarnation)" }

  /// Checks that a member may recover from storage whose identity is `found`; nil means that it has none.
  package static func recover(expected: StorageIdentity, found: StorageIdentity?) throws(StorageOpenError) {
    guard let found else { throw .identityMissing(expected: expected) }
    guard found == expected else { throw .identityMismatch(expected: expected, found: found) }
  }
}
