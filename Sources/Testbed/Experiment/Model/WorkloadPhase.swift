import Raft
import RaftWorkload

/// A phase of the workload and the sites whose clients take part in it.
package struct WorkloadPhase: Hashable, Sendable {
  /// The names of the sites.
  package var sites: [String]
  /// What the clients do. Its arrival is that of all sites together, unless they have ``ownArrivals``.
  package var load: LoadPhase
  /// When operations begin at each of the sites, in their order; empty when they share the arrival of ``load``.
  package private(set) var ownArrivals: [Arrival] = []
  /// What modulates the rate, until the loader has made a trace of it.
  var diurnal: DiurnalLoad?
  /// `think` in an open loop and `arrival` without a rate, kept for the warnings about them.
  var unusedThink = TimeSpan.zero
  var unusedArrival = PhaseDraft.OpenArrival.poisson

  /// Makes a phase whose sites share the load's rate evenly.
  package init(sites: [String], load: LoadPhase) {
    self.sites = sites
    self.load = load
  }

  /// Makes a phase in which each site has a rate of its own; the arrival of `load` does not count.
  package init(arrivals: [(site: String, arrival: Arrival)], load: LoadPhase) {
    sites = arrivals.map(\.site)
    self.load = load
    self.load.arrival = .constant(rate: 0)
    ownArrivals = arrivals.map(\.arrival)
  }

  /// When operations begin at a site alone; nothing does at one that does not take part.
  package func arrival(at site: String) -> Arrival { load(at: site, outOf: 1).arrival }

  /// What a site's clients do when `count` sites have clients: each of these takes an equal part of the rate that it is
  /// given, and is given as much more.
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
  /// The same with another rate; a closed loop, which has none, stays as it is.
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
  /// The places in ``sites`` of those that have clients in any phase.
  package var busySites: [Int] {
    sites.indices.filter { site in workload.contains { $0.sites.contains(sites[site]) } }
  }
}
