import Raft

/// How many operations one simulated operation, a bundle, stands for. Constant over a run and its sites.
package struct OperationWeights: Hashable, Sendable {
  /// The weight of reads and scans.
  package let read: Int
  /// The weight of all other kinds.
  package let write: Int
  /// The bound on the latency error that bundles add; zero if both weights are 1.
  package let resolution: TimeSpan

  /// Every operation is simulated.
  package static let unweighted = OperationWeights(read: 1, write: 1, resolution: .zero)

  package init(read: Int, write: Int, resolution: TimeSpan) {
    precondition(read >= 1 && write >= 1, "weights \(read) and \(write) must be positive")
    self.read = read
    self.write = write
    self.resolution = read > 1 || write > 1 ? resolution : .zero
  }

  /// Whether any weight exceeds 1.
  package var isWeighted: Bool { read > 1 || write > 1 }

  @inline(__always)
  package func weight(of kind: OperationKind) -> Int { kind.isRead ? read : write }

  /// How many log entries hold this many writes; at least one if there are any.
  package func entries(forWrites count: Int) -> Int { count > 0 ? max(1, (count + write / 2) / write) : count }
}
