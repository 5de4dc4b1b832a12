import Raft
import RaftBase
import RaftCloud
import RaftWorkload

extension ExperimentSpec {
  /// For TCP's slow start, leases and overload control.
  private static let settling = TimeSpan.seconds(10)

  /// How long an excerpt runs before its interval.
  package var excerptLeadIn: TimeSpan {
    alignsEpochs ? policy.epoch * Int64((Self.settling.seconds / policy.epoch.seconds).rounded(.up)) : Self.settling
  }

  /// Whether the lead-in is made of whole epochs, so that the policy's first decision sees the full load. Long epochs are not worth
  /// the wait.
  private var alignsEpochs: Bool { system.hasFleet && policy.choice != .none && policy.epoch <= .seconds(60) }

  /// The same run, ended early.
  package func truncated(to end: TimeSpan) -> ExperimentSpec {
    var spec = self
    (spec.spot, spec.duration, spec.warmup) = (markets(from: .zero), end, .zero)
    return spec
  }

  /// A spec that runs every operation of an interval, after a lead-in that counts as warm-up. It starts with this spec's nodes.
  package func excerpt(_ interval: Range<TimeSpan>) -> ExperimentSpec {
    let origin = max(.zero, interval.lowerBound - excerptLeadIn)
    var spec = self
    spec.name += "-from-\(Int(interval.lowerBound.seconds))s"
    (spec.duration, spec.warmup) = (interval.upperBound - origin, interval.lowerBound - origin)
    // The clock restarts, so with one seed every interval would have the same random events.
    spec.seed &+= 1_000 * UInt64(origin.seconds)
    (spec.sampling, spec.maximumSimulated, spec.resolution) = (nil, nil, nil)
    spec.record.windows = min(record.windows, Recording().windows)
    spec.spot = markets(from: origin)
    spec.links = links.part(from: origin, length: spec.duration + .seconds(60))
    if origin > .zero { spec.start = .ready }
    spec.workload = phases(in: origin..<interval.upperBound)
    let firstDecision = max(policy.from ?? .zero, alignsEpochs && origin > .zero ? interval.lowerBound : .zero) - origin
    spec.policy.from = firstDecision > .zero ? min(firstDecision, spec.duration - .milliseconds(1)) : nil
    spec.faults = faults.flatMap { timed in
      timed.times(within: duration).filter((origin..<interval.upperBound).contains).map {
        TimedFault(timing: .once(at: $0 - origin), fault: timed.fault)
      }
    }
    return spec
  }

  /// The load of an interval, on a clock that starts with it.
  private func phases(in interval: Range<TimeSpan>) -> [WorkloadPhase] {
    let origin = interval.lowerBound
    let first = workload.lastIndex { $0.load.start <= origin } ?? 0
    return workload[first...].filter { $0.load.start < interval.upperBound }.map { phase in
      let elapsed = max(.zero, origin - phase.load.start)
      var load = phase.load
      (load.start, load.arrival) = (load.start + elapsed - origin, load.arrival.shifted(by: elapsed))
      guard !phase.ownArrivals.isEmpty else { return WorkloadPhase(sites: phase.sites, load: load) }
      return WorkloadPhase(
        arrivals: zip(phase.sites, phase.ownArrivals).map { ($0, $1.shifted(by: elapsed)) }, load: load)
    }
  }

  /// The markets, with recorded traces that start at `origin` of this run.
  private func markets(from origin: TimeSpan) -> SpotPlan {
    func shifted<Value>(_ series: PerSite<StepSeries<Value>>, _ offset: TraceOffset) -> PerSite<StepSeries<Value>> {
      series.map { begin($1, at: offset).shifted(by: origin) } ?? series
    }
    func prices(_ plan: PricePlan) -> PricePlan {
      guard case .recorded(let series, let offset) = plan else { return plan }
      return .recorded(shifted(series, offset), offset: .start)
    }
    func revocations(_ plan: RevocationPlan) -> RevocationPlan {
      let base: BaseRevocation =
        switch plan.base {
        case .model: plan.base
        case .availability(let series, let offset): .availability(shifted(series, offset), offset: .start)
        case .counts(let series, let rule, let offset): .counts(shifted(series, offset), rule, offset: .start)
        }
      return RevocationPlan(base: base, shocks: plan.shocks)
    }
    var markets = spot
    markets.recorded = []
    (markets.price, markets.revocation) = (prices(spot.price), revocations(spot.revocation))
    for (index, pool) in spot.pools.enumerated() {
      markets.pools[index].price = pool.price.map(prices)
      markets.pools[index].revocation = pool.revocation.map(revocations)
    }
    return markets
  }
}

extension Arrival {
  fileprivate func shifted(by elapsed: TimeSpan) -> Arrival {
    guard case .trace(let points) = self else { return self }
    let current = points.lastIndex { $0.time <= elapsed } ?? 0
    return .trace(points: points[current...].map { RatePoint(time: max(.zero, $0.time - elapsed), rate: $0.rate) })
  }
}
