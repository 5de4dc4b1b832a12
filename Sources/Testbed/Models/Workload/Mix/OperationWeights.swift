import Raft

/// The bounds on how many operations one simulated operation, a bundle, stands for. Within them, each site's weights follow its
/// current rate.
package struct OperationWeights: Hashable, Sendable {
  /// The largest weight of reads and scans.
  package let read: Int
  /// The same at a member that gets reads only when observers fail them, and may be slower than those.
  package var readAtMember: Int
  /// The largest weight of all other kinds.
  package let write: Int
  /// The bound on the latency error that bundles add; zero if both weights are 1.
  package let resolution: TimeSpan
  /// The longest mean gap between a site's bundles of each kind.
  package var gaps = Gaps(.milliseconds(100))
  /// Only every `keyStride`-th key is used.
  package var keyStride: Int
  /// While a link loses a larger share of its segments, operations are simulated singly.
  package var rareLoss = 0.0

  package struct Gaps: Hashable, Sendable {
    package var read: TimeSpan
    package var write: TimeSpan

    package init(_ gap: TimeSpan) { (read, write) = (gap, gap) }
  }

  /// Every operation is simulated.
  package static let unweighted = OperationWeights(read: 1, write: 1, resolution: .zero)

  package init(read: Int, write: Int, resolution: TimeSpan) {
    precondition(read >= 1 && write >= 1, "weights \(read) and \(write) must be positive")
    self.read = read
    readAtMember = read
    self.write = write
    self.resolution = read > 1 || write > 1 ? resolution : .zero
    keyStride = write
  }

  /// Whether any weight may exceed 1.
  package var isWeighted: Bool { read > 1 || write > 1 }

  /// The weight of a site's steady bundles, at a rate of reads or writes per second.
  package func weight(isRead: Bool, at rate: Double) -> Int {
    BundleSizing(self).limit(isRead: isRead, at: .zero).weight(at: rate)
  }
}
