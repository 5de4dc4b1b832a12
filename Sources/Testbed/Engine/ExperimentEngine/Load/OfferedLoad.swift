import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftWorkload

/// Numbers of operations.
struct Arrivals {
  var reads = 0.0
  var writes = 0.0

  static func + (left: Arrivals, right: Arrivals) -> Arrivals {
    Arrivals(reads: left.reads + right.reads, writes: left.writes + right.writes)
  }
}

/// The offered load that the spec defines.
package struct OfferedLoad {
  private struct Step {
    var start: TimeSpan
    /// Nil for a closed loop, whose rate depends on the replies.
    var perSecond: Arrivals?
    var isPoisson = true
  }

  /// By site, in order from zero.
  private let steps: [[Step]]

  package init(spec: ExperimentSpec) {
    steps = spec.sites.map { site in
      spec.workload.reduce([Step(start: .zero, perSecond: Arrivals())]) { earlier, phase in
        earlier.prefix { $0.start < phase.load.start } + Self.steps(of: phase, at: site)
      }
    }
  }

  /// The load of every site at a moment of the run; nil with a closed loop.
  package func loads(at moment: TimeSpan) -> [SiteLoad]? {
    let rates = steps.compactMap { $0[Self.index(at: moment, in: $0)].perSecond }
    guard rates.count == steps.count else { return nil }
    return rates.enumerated().map {
      SiteLoad(site: SiteID(UInt16($0)), readsPerSecond: $1.reads, writesPerSecond: $1.writes)
    }
  }

  /// The mean number of writes that arrive at all sites in a span that is not empty; nil with a closed loop.
  package func expectedWrites(from start: Instant, to end: Instant) -> Double? {
    let writes = steps.compactMap { Self.mean(of: $0, from: start, to: end)?.writes }
    return writes.count == steps.count ? writes.reduce(0, +) : nil
  }

  /// Draws how many operations arrive at each site in a span within one phase; nil for a closed loop.
  func draw(from start: Instant, to end: Instant, _ random: inout RandomSource) -> [Arrivals?] {
    steps.map { steps in
      guard let mean = Self.mean(of: steps, from: start, to: end) else { return nil }
      guard steps[Self.index(at: start - .zero, in: steps)].isPoisson else { return mean }
      return Arrivals(reads: random.nextPoisson(mean: mean.reads), writes: random.nextPoisson(mean: mean.writes))
    }
  }

  private static func mean(of steps: [Step], from start: Instant, to end: Instant) -> Arrivals? {
    let first = index(at: start - .zero, in: steps)
    let last = index(at: end - .zero - .nanoseconds(1), in: steps)
    var mean = Arrivals()
    for index in first...last {
      guard let rate = steps[index].perSecond else { return nil }
      let span = (index == last ? end : .zero + steps[index + 1].start) - max(start, .zero + steps[index].start)
      mean.reads += rate.reads * span.seconds
      mean.writes += rate.writes * span.seconds
    }
    return mean
  }

  private static func steps(of phase: WorkloadPhase, at site: String) -> [Step] {
    let (start, share) = (phase.load.start, phase.load.mix.readShare)
    func split(_ rate: Double) -> Arrivals { Arrivals(reads: rate * share, writes: rate * (1 - share)) }
    return switch phase.arrival(at: site) {
    case .poisson(let rate): [Step(start: start, perSecond: split(rate))]
    case .constant(let rate): [Step(start: start, perSecond: split(rate), isPoisson: false)]
    case .trace(let points):
      [Step(start: start, perSecond: Arrivals())]
        + points.map { Step(start: start + $0.time, perSecond: split($0.rate)) }
    case .closed: [Step(start: start, perSecond: nil)]
    }
  }

  /// The last step that has begun.
  private static func index(at moment: TimeSpan, in steps: [Step]) -> Int {
    var range = steps.indices
    while range.count > 1 {
      let middle = range.lowerBound + range.count / 2
      range = steps[middle].start <= moment ? middle..<range.upperBound : range.lowerBound..<middle
    }
    return range.lowerBound
  }
}

extension OperationMix {
  /// The share of operations that read only; one that reads and then writes counts as a write.
  package var readShare: Double {
    let total = weights.reduce(0) { $0 + $1.weight }
    let reads = weights.filter(\.kind.isRead).reduce(0) { $0 + $1.weight }
    return total > 0 ? reads / total : 0
  }
}
