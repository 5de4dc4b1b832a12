import RaftBase

/// How many epochs to come a policy asks to be told about.
package enum Lookahead: Hashable, Sendable {
  /// That many; 0 means none.
  case epochs(Int)
  /// All of the run.
  case all

  /// How many epochs to tell about when the run has `left` more.
  package func epochs(outOf left: Int) -> Int {
    switch self {
    case .epochs(let count): max(0, min(count, left))
    case .all: max(0, left)
    }
  }
}

/// The load that one site's clients offer in an epoch.
package struct SiteLoad: Hashable, Sendable {
  /// The site.
  package var site: SiteID
  /// Reads offered per second.
  package var readsPerSecond: Double
  /// Writes offered per second.
  package var writesPerSecond: Double

  /// Creates a load.
  package init(site: SiteID, readsPerSecond: Double, writesPerSecond: Double) {
    self.site = site
    self.readsPerSecond = readsPerSecond
    self.writesPerSecond = writesPerSecond
  }
}

/// What one epoch to come will bring.
package struct EpochForecast: Hashable, Sendable {
  /// The load, one entry a site.
  package var loads: [SiteLoad]
  /// The capacity on offer.
  package var offers: [Offer]

  /// Creates a forecast.
  package init(loads: [SiteLoad], offers: [Offer]) {
    self.loads = loads
    self.offers = offers
  }

  /// The load of a site; none when nothing is said about it.
  package func load(at site: SiteID) -> SiteLoad {
    loads.first { $0.site == site } ?? SiteLoad(site: site, readsPerSecond: 0, writesPerSecond: 0)
  }

  /// All writes per second.
  package var writesPerSecond: Double { loads.reduce(0) { $0 + $1.writesPerSecond } }
}
