import Raft
import RaftWorkload

/// A phase of the workload and the sites whose clients take part in it.
package struct WorkloadPhase: Hashable, Sendable {
  /// The names of the sites.
  package var sites: [String]
  /// The clients' load. Its arrival process is the total over all sites, unless they have ``ownArrivals``.
  package var load: LoadPhase
  /// The arrival process of each site, in the order of `sites`; empty when they share that of ``load``.
  package private(set) var ownArrivals: [Arrival] = []
  /// The rate modulation, until the loader expands it into a trace.
  var diurnal: DiurnalLoad?
  /// `think` in an open loop and `arrival` without a rate, kept for the warnings about them.
  var unusedThink = TimeSpan.zero
  var unusedArrival = PhaseDraft.OpenArrival.poisson

  /// Makes a phase whose sites share the load's rate evenly.
  package init(sites: [String], load: LoadPhase) {
    self.sites = sites
    self.load = load
  }

  /// Creates a phase in which each site has its own rate; the arrival process of `load` is ignored.
  package init(arrivals: [(site: String, arrival: Arrival)], load: LoadPhase) {
    sites = arrivals.map(\.site)
    self.load = load
    self.load.arrival = .constant(rate: 0)
    ownArrivals = arrivals.map(\.arrival)
  }

  /// The arrival process of one site; the rate is zero at a site that does not take part.
  package func arrival(at site: String) -> Arrival { load(at: site, outOf: 1).arrival }

  /// A site's load when `count` sites have clients. The rate is the site's own times `count`, because each site's
  /// clients generate `1 / count` of the rate that they are given.
  package func load(at site: String, outOf count: Int) -> LoadPhase {
    var load = load
    if let place = sites.firstIndex(of: site) {
      load.arrival =
        ownArrivals.isEmpty
        ? load.arrival.scaled(by: Double(count) / Double(sites.count)) : ownArrivals[place].scaled(by: Double(count))
    } else {
      load.arrival = .constant(rate: 0)
    }
    return load
  }
}

extension Arrival {
  /// Scales the rate. A closed loop has no rate and is unchanged.
  fileprivate func scaled(by factor: Double) -> Arrival {
    if factor == 1 { return self }
    return switch self {
    case .closed: self
    case .poisson(let rate): .poisson(rate: rate * factor)
    case .constant(let rate): .constant(rate: rate * factor)
    case .trace(let points): .trace(points: points.map { RatePoint(time: $0.time, rate: $0.rate * factor) })
    }
  }
}

extension ExperimentSpec {
  /// The indices in ``sites`` of the sites that have clients in any phase.
  package var busySites: [Int] {
    sites.indices.filter { site in workload.contains { $0.sites.contains(sites[site]) } }
  }
}
