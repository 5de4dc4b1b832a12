/// A cloud provider, whose rules and transfer prices apply at a site.
package enum Provider: String, Hashable, Sendable, CaseIterable {
  /// Amazon EC2.
  case aws
  /// Google Compute Engine.
  case gcp
  /// Azure Virtual Machines.
  case azure

  /// Infers the provider from the form of a region name (`us-east-1`, `us-east1`, `eastus`); nil for other names.
  package init?(region: String) {
    let parts = region.split(separator: "-")
    if GoogleContinent(region: region) != nil {
      self = .gcp
    } else if AzureContinent.allCases.contains(where: { $0.regions.contains(region) }) {
      self = .azure
    } else if parts.count >= 3, parts[0].count == 2, parts[parts.count - 1].allSatisfy(\.isNumber) {
      self = .aws
    } else {
      return nil
    }
  }
}

/// The groups of regions by which Google prices data transfer.
enum GoogleContinent {
  case northAmerica, southAmerica, europe, asia, oceania, other

  /// Nil if the name does not have the form of a Google region.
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
