import RaftBase
import RaftNetworkModel

/// A pool: one instance type in one zone of one site. Its spot instances are one fault domain.
package struct MarketID: Hashable, Comparable, Sendable, CustomStringConvertible {
  package var site: SiteID
  /// The availability zone; nil at a site without zones. In a request, nil leaves the choice to the provider.
  package var zone: String?
  package var type: InstanceTypeName

  package init(site: SiteID, zone: String? = nil, type: InstanceTypeName) {
    self.site = site
    self.zone = zone
    self.type = type
  }

  /// Whether a request for this pool can be served from `other`.
  package func covers(_ other: MarketID) -> Bool {
    site == other.site && type == other.type && (zone == nil || zone == other.zone)
  }

  /// Orders by site, type and zone.
  package static func < (left: MarketID, right: MarketID) -> Bool {
    (left.site, left.type, left.zone ?? "") < (right.site, right.type, right.zone ?? "")
  }

  /// The pool as text, such as `c5.large@0` or `c5.large@us-east-1a`.
  package var description: String { "\(type)@\(zone ?? String(site.rawValue))" }
}
