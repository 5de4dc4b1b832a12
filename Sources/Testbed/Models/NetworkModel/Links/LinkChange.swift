import Raft
import RaftBase

/// The links that a change applies to, as ordered pairs of sites.
package enum LinkSelection: Hashable, Sendable {
  /// Every link, including those within sites.
  case all
  /// Every link between two different sites.
  case betweenSites
  /// One way: from each of the first sites to each of the second.
  case from([SiteID], to: [SiteID])
  /// One way: the paths out of or into zones. They keep sharing the line of their sites' link, so only delay, jitter and loss can
  /// differ. An empty list means everywhere else. The paths within a site or a zone are included only if both lists name it.
  case paths(from: [NetworkArea], to: [NetworkArea])
}

/// A site, or one of its zones.
package struct NetworkArea: Hashable, Sendable {
  package let site: SiteID
  /// By its index within the site. Clients are in no zone.
  package let zone: Int?

  package init(site: SiteID, zone: Int?) { (self.site, self.zone) = (site, zone) }

  func contains(_ other: NetworkArea) -> Bool { site == other.site && (zone == nil || zone == other.zone) }
}

/// The effect of a change on a link; other properties are unchanged.
package enum LinkEffect: Hashable, Sendable {
  /// Sets the propagation delay.
  case setDelay(TimeSpan)
  /// Sets the propagation delay to a multiple of the *configured* one, so that a factor of 1 undoes it.
  case scaleDelay(Double)
  /// Sets the jitter.
  case setJitter(Jitter)
  /// Sets how long a draw of the jitter holds.
  case setJitterHold(TimeSpan?)
  /// Sets the recorded round trips; nil for none.
  case setTrace(RoundTripTrace?)
  /// Sets the probability of loss.
  case setLoss(Double)
  /// Sets the probability of duplication.
  case setDuplication(Double)
  /// Sets the capacity; nil makes it unlimited. Only ``TCPNetwork`` applies it to data that is queued already.
  case setBandwidth(Bandwidth?)
  /// Sets the queue limit in bytes.
  case setQueueLimit(Int?)
  /// Sets whether order is preserved.
  case setOrdering(Ordering)
  /// Sets the routes and starts on the first; nil means a single fixed route.
  case setRoutes(RouteClasses?)
  /// Restores the link's configured model.
  case restore
}

/// A change of some links, to be applied when the host chooses.
package struct LinkChange: Hashable, Sendable {
  /// Which links change.
  package var links: LinkSelection
  /// How they change.
  package var effect: LinkEffect

  package init(_ links: LinkSelection, _ effect: LinkEffect) {
    self.links = links
    self.effect = effect
  }
}

/// Identifies an active link fault, so that it can be ended.
package struct LinkFaultID: Hashable, Sendable {
  /// Never used twice in one network.
  let rawValue: UInt64
}

extension LinkSelection {
  /// Whether the selection includes the ordered pair.
  func contains(_ from: SiteID, _ to: SiteID) -> Bool {
    switch self {
    case .all: true
    case .betweenSites: from != to
    case .from(let sources, let targets): sources.contains(from) && targets.contains(to)
    case .paths: false
    }
  }

  /// Whether the selection includes the path between endpoints in these areas.
  func contains(_ from: NetworkArea, _ to: NetworkArea) -> Bool {
    guard case .paths(let sources, let targets) = self else { return contains(from.site, to.site) }
    func covers(_ areas: [NetworkArea], _ area: NetworkArea) -> Bool {
      areas.isEmpty || areas.contains { $0.contains(area) }
    }
    guard covers(sources, from), covers(targets, to) else { return false }
    let site = NetworkArea(site: from.site, zone: nil)
    if from.site != to.site || sources.contains(site) && targets.contains(site) { return true }
    let (leavesZone, entersZone) = (from.zone != nil && sources.contains(from), to.zone != nil && targets.contains(to))
    return from == to ? leavesZone && entersZone : leavesZone || entersZone
  }

  /// Every site that is named.
  var namedSites: [SiteID] {
    switch self {
    case .all, .betweenSites: []
    case .from(let sources, let targets): sources + targets
    case .paths(let sources, let targets): (sources + targets).map(\.site)
    }
  }
}

extension LinkModel {
  /// The link after a change; `configured` is its model when the network was created.
  func applying(_ effect: LinkEffect, configured: LinkModel) -> LinkModel {
    var model = self
    switch effect {
    case .setDelay(let delay): (model.delay, model.jitter, model.trace) = (delay, jitter.withDelay(times: 0), nil)
    case .scaleDelay(let factor):
      // A result that is out of range or NaN becomes -1, which is rejected like any other invalid delay.
      let scaled = Double(configured.delay.nanoseconds) * factor
      model.delay = TimeSpan(nanoseconds: scaled >= 0 && scaled < 1e18 ? Int64(scaled.rounded()) : -1)
      // A fixed delay has taken the measured jitter away, and the configured delay brings it back.
      if case .centred = jitter == .none && delay != configured.delay ? configured.jitter : jitter {
        model.jitter = configured.jitter.withDelay(times: factor)
      }
      model.trace = configured.trace
    case .setJitter(let jitter): model.jitter = jitter
    case .setJitterHold(let hold): model.jitterHold = hold
    case .setTrace(let trace): model.trace = trace
    case .setLoss(let loss): model.loss = loss
    case .setDuplication(let duplication): model.duplication = duplication
    case .setBandwidth(let bandwidth): model.bandwidth = bandwidth
    case .setQueueLimit(let limit): model.queueLimit = limit
    case .setOrdering(let ordering): model.ordering = ordering
    case .setRoutes(let routes): model.routes = routes
    case .restore: model = configured
    }
    return model
  }
}
