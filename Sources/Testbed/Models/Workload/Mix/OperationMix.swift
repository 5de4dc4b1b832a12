import Raft

/// The share of each kind of operation.
package struct OperationMix: Hashable, Sendable {
  /// The user-facing name, such as `ycsb-b`.
  package var name: String
  /// Kinds and their weights, in a fixed order; weights are positive and need not add up to 1.
  package var weights: [(kind: OperationKind, weight: Double)] {
    get { kinds.indices.map { (kinds[$0], shares[$0]) } }
  }
  var kinds: [OperationKind]
  var shares: [Double]

  package init(name: String, weights: [(kind: OperationKind, weight: Double)]) {
    self.name = name
    kinds = weights.map(\.kind)
    shares = weights.map(\.weight)
  }

  /// Whether counters are all that the mix changes, so that its reads read counters.
  var concernsCounters: Bool {
    kinds.contains(.increment) && kinds.allSatisfy { $0 == .increment || $0 == .read || $0 == .scan }
  }

  /// Whether any operation accesses a key that is not a counter.
  var concernsRecords: Bool { !concernsCounters && kinds.contains { $0 != .increment } }

  /// The fraction of operations that only read, or of all others.
  package func fraction(ofReads: Bool) -> Double { sum(ofReads: ofReads) / shares.reduce(0, +) }

  private func sum(ofReads: Bool) -> Double {
    kinds.indices.reduce(0) { $0 + (kinds[$1].isRead == ofReads ? shares[$1] : 0) }
  }

  /// Draws among the kinds that only read, or among the others.
  func draw(isRead: Bool, _ random: inout RandomSource) -> OperationKind {
    var point = random.nextUnit() * sum(ofReads: isRead)
    var kind = kinds[0]
    for index in kinds.indices where kinds[index].isRead == isRead && point >= 0 {
      kind = kinds[index]
      point -= shares[index]
    }
    return kind
  }

  func draw(_ random: inout RandomSource) -> OperationKind {
    var point = random.nextUnit() * shares.reduce(0, +)
    for (kind, share) in zip(kinds, shares) {
      if point < share { return kind }
      point -= share
    }
    // Rounding may leave a sliver beyond the last share.
    return kinds[kinds.count - 1]
  }

  /// The fraction of operations that are of these kinds.
  package func share(of kinds: [OperationKind]) -> Double {
    weights.reduce(0) { $0 + (kinds.contains($1.kind) ? $1.weight : 0) } / weights.reduce(0) { $0 + $1.weight }
  }
}
