import Raft
import RaftBase

/// A site's state while the plan for an epoch is built.
struct SiteState {
  /// An available instance, and its cost for the epoch.
  struct Supply {
    var source: PlannedUnit.Source
    var cost: Money
  }

  let site: SiteID
  /// How many more instances the site may have.
  private(set) var room: Int
  private let followers: Int
  /// The reads per second that each further observer adds, the next one last.
  private var observerGains: [Double]
  private var hasSecretary = false
  /// Existing nodes that may be kept, in reverse order of preference: cheapest last, and at equal prices oldest last.
  private var keptSecretaries: [Supply]
  private var keptObservers: [Supply]
  private let hired: Supply?

  init?(_ load: SiteLoad, _ planner: FleetPlanner, _ offers: [Offer], _ reusing: [NodeObservation]) {
    guard let demand = planner.demands[load.site] else { return nil }
    site = load.site
    room = planner.limits.instancesPerSite - planner.others[load.site, default: 0]
    func served(_ observers: Int) -> Double {
      min(load.readsPerSecond, demand.throughput(observers: observers, at: planner.target))
    }
    observerGains = (0..<demand.observers(for: load.readsPerSecond, at: planner.target)).reversed().map {
      max(planner.leastGain, served($0 + 1) - served($0))
    }
    followers = planner.layout.followers[load.site, default: 0]
    var cheapest: Offer?
    for offer in offers where offer.placement.site == load.site {
      if let market = planner.market, offer.placement.market != market { continue }
      if cheapest.map({ (offer.price, offer.placement) < ($0.price, $0.placement) }) ?? true { cheapest = offer }
    }
    hired = cheapest.map { Supply(source: .hire($0.placement), cost: $0.price.cost(of: planner.epochLength)) }
    func kept(_ role: FleetRole) -> [Supply] {
      reusing.filter { $0.site == load.site && $0.fleetRole == role }
        .sorted { $0.price != $1.price ? $0.price > $1.price : $0.isNewer(than: $1) }
        .map { Supply(source: .keep($0.id), cost: $0.price.cost(of: planner.epochLength)) }
    }
    keptSecretaries = kept(.secretary)
    keptObservers = kept(.observer)
  }

  /// How many copies of the log a first secretary spares the leader.
  var sparedCopies: Int { hasSecretary ? 0 : max(0, followers - 1) }

  /// What one more of a role adds to the predicted goodput, in operations per second.
  func gain(of role: FleetRole, _ model: WriteCapacity, writes: Double, copies: Int) -> Double {
    switch role {
    case .observer: observerGains.last ?? 0
    case .secretary:
      sparedCopies == 0
        ? 0 : min(writes, model.writes(inCopies: copies - sparedCopies)) - min(writes, model.writes(inCopies: copies))
    }
  }

  /// The next instance for a role: an existing one if there is any, else a new one.
  func supply(of role: FleetRole) -> Supply? {
    switch role {
    case .secretary: keptSecretaries.last ?? hired
    case .observer: keptObservers.last ?? hired
    }
  }

  /// Adds the next instance for a role to the plan.
  mutating func addInstance(_ role: FleetRole) {
    room -= 1
    switch role {
    case .observer:
      _ = keptObservers.popLast()
      observerGains.removeLast()
    case .secretary:
      _ = keptSecretaries.popLast()
      hasSecretary = true
    }
  }
}
