import Raft
import RaftWorkload

extension OperationMix {
  /// Whether any command is a read, including the first step of a compound operation.
  package var sendsReads: Bool { share(of: [.read, .scan, .readModifyWrite, .compareAndSwap]) > 0 }

  /// Whether it uses keys other than counters. If increments are the only writes, reads read counters.
  var usesValues: Bool { share(of: [.increment]) == 0 || weights.contains { $0.kind != .increment && !$0.kind.isRead } }
}

extension ValueSize {
  package var meanBytes: Double {
    switch self {
    case .constant(let size): Double(size)
    case .uniform(let sizes): Double(sizes.lowerBound + sizes.upperBound) / 2
    }
  }
}

extension Arrival {
  /// The expected number of arrivals in the first `span` of a phase; 0 for a closed loop.
  func openLoopCount(in span: TimeSpan) -> Double {
    switch self {
    case .closed: return 0
    case .poisson(let rate), .constant(let rate): return rate * span.seconds
    case .trace(let points):
      let ends = points.dropFirst().map(\.time) + [span]
      return zip(points, ends).reduce(0) { $0 + $1.0.rate * max(0, (min($1.1, span) - $1.0.time).seconds) }
    }
  }
}

extension WorkloadPhase {
  var isClosedLoop: Bool { if case .closed = load.arrival { true } else { false } }
  var followsTrace: Bool { if case .trace = ownArrivals.first ?? load.arrival { true } else { false } }
}
