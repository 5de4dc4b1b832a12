import Raft
import RaftBase
import RaftNetworkModel

/// The configuration of a capacity pool.
package struct MarketSettings: Hashable, Sendable {
  package var id: MarketID
  /// The name of its site. Random streams are keyed by names, which do not change with the order of a spec's sites.
  package var siteName: String
  /// The price of an on-demand instance.
  package var onDemand: HourlyRate
  /// The price of a spot instance over time.
  package var spot: PriceSeries
  /// When spot instances are revoked.
  package var revocation: RevocationModel
  /// The warnings before a revocation.
  package var notice: NoticeRule
  /// How long an instance takes to become usable.
  package var startUp: StartUp
  /// The most spot instances that run at a time; nil for no limit.
  package var capacity: Int?

  package init(
    id: MarketID, siteName: String? = nil, onDemand: HourlyRate, spot: PriceSeries, revocation: RevocationModel = .none,
    notice: NoticeRule = .none, startUp: StartUp = .immediate, capacity: Int? = nil
  ) {
    self.id = id
    self.siteName = siteName ?? String(id.site.rawValue)
    self.onDemand = onDemand
    self.spot = spot
    self.revocation = revocation
    self.notice = notice
    self.startUp = startUp
    self.capacity = capacity
  }

  /// The pool's name, such as `c5.large@us-east-1a`, or `c5.large@us-east-1` at a site without zones.
  package var name: String { "\(id.type)@\(id.zone ?? siteName)" }

  /// The price of an instance over time.
  package func prices(_ purchase: Purchase) -> PriceSeries {
    switch purchase {
    case .onDemand: .constant(onDemand)
    case .spot: spot
    }
  }

  /// The validation error, or nil.
  var fault: String? {
    let rates = [onDemand] + spot.steps.map(\.value)
    if let rate = rates.first(where: { $0 < .free || $0 > .highest }) {
      return "a price is \(rate); it must lie in 0 ... \(HourlyRate.highest)"
    }
    return revocation.fault ?? notice.fault ?? startUp.fault
  }
}

/// Invalid input to ``SpotMarkets``.
package enum MarketError: Error, Hashable, Sendable, CustomStringConvertible {
  /// Two settings name one pool.
  case repeatedMarket(MarketID)
  /// A pool's settings are out of bounds: what was found and what was expected.
  case invalidMarket(MarketID, String)
  /// No such pool was set up.
  case unknownMarket(MarketID)

  /// The error in one line.
  package var description: String {
    switch self {
    case .repeatedMarket(let id): "market \(id) is set up twice; a market is an instance type in a zone of a site"
    case .invalidMarket(let id, let fault): "market \(id): \(fault)"
    case .unknownMarket(let id): "there is no market \(id)"
    }
  }
}
