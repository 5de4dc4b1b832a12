/// A cloud provider, whose rules and transfer prices apply at a site.
package enum Provider: String, Hashable, Sendable, CaseIterable {
  /// Amazon EC2.
  case aws
  /// Google Compute Engine.
  case gcp

  /// Google for a region that is named like Google's (`us-east1`, where AWS has `us-east-1`), else AWS.
  package init(region: String) { self = GoogleContinent(region: region) == nil ? .aws : .gcp }
}

/// The groups of regions by which Google prices data transfer.
enum GoogleContinent {
  case northAmerica, southAmerica, europe, asia, oceania, other

  /// Nil for a name that is not like those of Google's regions.
  init?(region: String) {
    let parts = region.split(separator: "-")
    guard parts.count == 2, parts[1].first?.isLetter == true, parts[1].last?.isNumber == true else { return nil }
    switch parts[0] {
    case "us", "northamerica": self = .northAmerica
    case "southamerica": self = .southAmerica
    case "europe": self = .europe
    case "asia": self = .asia
    case "australia": self = .oceania
    case "me", "africa": self = .other
    default: return nil
    }
  }
}
