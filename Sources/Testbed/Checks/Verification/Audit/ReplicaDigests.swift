import Raft

/// The digest of a replica's state machine at an applied index.
package struct ReplicaDigest: Hashable, Sendable {
  package var node: NodeID
  /// The last index applied.
  package var applied: LogIndex
  /// The digest of the state after that index.
  package var digest: UInt64

  package init(node: NodeID, applied: LogIndex, digest: UInt64) {
    self.node = node
    self.applied = applied
    self.digest = digest
  }

  /// The pairs of replicas that applied the same entries and differ. Each replica is compared with the one that has the
  /// lowest node ID at the same applied index.
  package static func disagreements(among replicas: [ReplicaDigest]) -> [DigestDisagreement] {
    let sorted = replicas.sorted { ($0.applied, $0.node) < ($1.applied, $1.node) }
    var result: [DigestDisagreement] = []
    var first = 0
    for (position, replica) in sorted.enumerated() {
      if replica.applied != sorted[first].applied { first = position }
      if replica.digest != sorted[first].digest { result.append(DigestDisagreement(sorted[first], replica)) }
    }
    return result
  }
}

/// Two replicas that applied the same entries and hold different states.
package struct DigestDisagreement: Hashable, Sendable, CustomStringConvertible {
  /// The replica with the lower node ID.
  package var left: ReplicaDigest
  /// The other replica.
  package var right: ReplicaDigest

  init(_ left: ReplicaDigest, _ right: ReplicaDigest) {
    self.left = left
    self.right = right
  }

  package var description: String {
    "replicas \(left.node) and \(right.node) applied everything up to \(left.applied) and differ: digests "
      + "\(String(left.digest, radix: 16)) and \(String(right.digest, radix: 16))"
  }
}
