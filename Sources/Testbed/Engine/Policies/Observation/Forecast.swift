import RaftBase

/// How many future epochs a policy wants forecasts for.
package enum Lookahead: Hashable, Sendable {
  /// A fixed number of epochs; 0 means none.
  case epochs(Int)
  /// All remaining epochs of the run.
  case all

  /// The number of epochs to forecast when `left` epochs remain.
  package func epochs(outOf left: Int) -> Int {
    switch self {
    case .epochs(let count): max(0, min(count, left))
    case .all: max(0, left)
    }
  }
}

/// The load that one site's clients offer in an epoch.
package struct SiteLoad: Hashable, Sendable {
  package var site: SiteID
  /// Reads offered per second.
  package var readsPerSecond: Double
  /// Writes offered per second.
  package var writesPerSecond: Double

  package init(site: SiteID, readsPerSecond: Double, writesPerSecond: Double) {
    self.site = site
    self.readsPerSecond = readsPerSecond
    self.writesPerSecond = writesPerSecond
  }
}

/// The load and offers of one future epoch.
package struct EpochForecast: Hashable, Sendable {
  /// The load, one entry per site.
  package var loads: [SiteLoad]
  /// The capacity on offer.
  package var offers: [Offer]

  package init(loads: [SiteLoad], offers: [Offer]) {
    self.loads = loads
    self.offers = offers
  }

  /// The load at a site; zero if the site is not listed.
  package func load(at site: SiteID) -> SiteLoad {
    loads.first { $0.site == site } ?? SiteLoad(site: site, readsPerSecond: 0, writesPerSecond: 0)
  }

  /// Writes per second over all sites.
  package var writesPerSecond: Double { loads.reduce(0) { $0 + $1.writesPerSecond } }
}
