/// AWS's inter-region transfer prices of December 2022, in billionths of a US dollar per gigabyte, by source region.
/// They are from skyplane-project/skyplane, `skyplane/data/aws_transfer_costs.csv` (Apache-2.0). Google's and Azure's
/// prices are from the same project.
enum TransferPrices {
  private static let elsewhere: [String: Int64] = [
    "af-south-1": 147_000_000, "ap-east-1": 90_000_000, "ap-northeast-1": 90_000_000, "ap-northeast-2": 80_000_000,
    "ap-northeast-3": 90_000_000, "ap-south-1": 86_000_000, "ap-southeast-1": 90_000_000,
    "ap-southeast-2": 98_000_000, "ap-southeast-3": 100_000_000, "ca-central-1": 20_000_000,
    "eu-central-1": 20_000_000, "eu-central-2": 20_000_000, "eu-north-1": 20_000_000, "eu-south-1": 20_000_000,
    "eu-south-2": 20_000_000, "eu-west-1": 20_000_000, "eu-west-2": 20_000_000, "eu-west-3": 20_000_000,
    "me-central-1": 85_000_000, "me-south-1": 110_500_000, "sa-east-1": 138_000_000, "us-east-1": 20_000_000,
    "us-east-2": 20_000_000, "us-west-1": 20_000_000, "us-west-2": 20_000_000,
  ]

  private static let googleAreas = [
    "us": "north-america", "northamerica": "north-america", "southamerica": "south-america", "europe": "europe",
    "asia": "asia", "australia": "oceania", "me": "middle-east", "africa": "africa",
  ]

  private static let azureAreas: [(within: Int64, outward: Int64, regions: Set<String>)] = [
    (
      20_000_000, 50_000_000,
      [
        "canadacentral", "canadaeast", "centralus", "eastus", "eastus2", "mexicocentral", "northcentralus",
        "southcentralus", "westcentralus", "westus", "westus2", "westus3",
      ]
    ),
    (
      20_000_000, 50_000_000,
      [
        "austriaeast", "belgiumcentral", "francecentral", "francesouth", "germanynorth", "germanywestcentral",
        "italynorth", "northeurope", "norwayeast", "norwaywest", "polandcentral", "spaincentral", "swedencentral",
        "switzerlandnorth", "switzerlandwest", "uksouth", "ukwest", "westeurope",
      ]
    ),
    (160_000_000, 160_000_000, ["brazilsouth", "brazilsoutheast", "chilecentral"]),
    (
      80_000_000, 80_000_000,
      [
        "australiacentral", "australiacentral2", "australiaeast", "australiasoutheast", "centralindia", "eastasia",
        "indonesiacentral", "israelcentral", "japaneast", "japanwest", "koreacentral", "koreasouth", "malaysiawest",
        "newzealandnorth", "qatarcentral", "southafricanorth", "southafricawest", "southeastasia", "southindia",
        "uaecentral", "uaenorth", "westindia",
      ]
    ),
  ]

  /// `aws`, `gcp` or `azure`; nil if the name does not have the form of a region.
  static func provider(of region: String) -> String? {
    if googleArea(of: region) != nil { return "gcp" }
    if azureAreas.contains(where: { $0.regions.contains(region) }) { return "azure" }
    return region.wholeMatch(of: /[^-]{2}(-+[^-]+)+-+[0-9]+-*/) == nil ? nil : "aws"
  }

  /// What bytes cost; nil without a price.
  static func cost(of bytes: Int64, from source: String, to destination: String, _ billing: RunFacts.Billing) -> Int64?
  {
    guard billing.billsTransfer else { return 0 }
    let own = billing.transferPrices.last {
      source == destination
        ? $0.from == [source] && $0.to == [source]
        : ($0.from.isEmpty || $0.from.contains(source)) && ($0.to.isEmpty || $0.to.contains(destination))
    }
    let listed = price(from: billing.regions[source] ?? source, to: billing.regions[destination] ?? destination)
    guard let price = own?.price ?? listed else { return nil }
    return Decimals.quotient(Int128(bytes), times: Int128(price), by: 1_073_741_824)
  }

  /// The continent of a Google region such as `us-east1`; nil for other names.
  private static func googleArea(of region: String) -> String? {
    region.wholeMatch(of: /([a-z]+)-[a-zA-Z][^-]*[0-9]/).flatMap { googleAreas[String($0.1)] }
  }

  /// The price between two regions, or between two zones of one region; nil when the table does not have it.
  static func price(from source: String, to destination: String) -> Int64? {
    if let from = googleArea(of: source), let to = googleArea(of: destination) {
      var cents: Int64 = 8
      if from == to { cents = ["north-america": 1, "europe": 2, "asia": 5][from] ?? 8 }
      if from == "oceania" || to == "oceania" { cents = 15 }
      if source == destination { cents = 1 }
      return cents * 10_000_000
    }
    if let area = azureAreas.first(where: { $0.regions.contains(source) }) {
      return source == destination ? 0 : area.regions.contains(destination) ? area.within : area.outward
    }
    if source == destination { return 20_000_000 }
    if Set([source, destination]) == ["us-east-1", "us-east-2"] { return 10_000_000 }
    return elsewhere[source]
  }
}
