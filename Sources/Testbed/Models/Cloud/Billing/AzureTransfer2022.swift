extension TransferTariff {
  /// Azure's inter-region prices, as skyplane-project/skyplane records them (`skyplane/compute/azure`, Apache-2.0).
  /// The price within South America is from Azure's pricing page. Traffic between zones is free.
  package static let azure2022 = TransferTariff(
    bytesPerGigabyte: 1 << 30,
    regions: AzureContinent.allCases.flatMap { continent in
      let neighbours = Dictionary(uniqueKeysWithValues: continent.regions.map { ($0, continent.rates.within) })
      return continent.regions.map { Region(name: $0, elsewhere: continent.rates.outward, exceptions: neighbours) }
    })
}

/// The groups of regions by which Azure prices data transfer.
enum AzureContinent: CaseIterable {
  case northAmerica, europe, southAmerica
  /// Asia, Oceania, the Middle East and Africa, which have one price for all destinations.
  case other

  fileprivate var rates: (within: TransferRate, outward: TransferRate) {
    switch self {
    case .northAmerica, .europe: (.microUSD(20_000), .microUSD(50_000))
    case .southAmerica: (.microUSD(160_000), .microUSD(160_000))
    case .other: (.microUSD(80_000), .microUSD(80_000))
    }
  }

  var regions: [String] {
    switch self {
    case .northAmerica:
      [
        "canadacentral", "canadaeast", "centralus", "eastus", "eastus2", "mexicocentral", "northcentralus",
        "southcentralus", "westcentralus", "westus", "westus2", "westus3",
      ]
    case .europe:
      [
        "austriaeast", "belgiumcentral", "francecentral", "francesouth", "germanynorth", "germanywestcentral",
        "italynorth", "northeurope", "norwayeast", "norwaywest", "polandcentral", "spaincentral", "swedencentral",
        "switzerlandnorth", "switzerlandwest", "uksouth", "ukwest", "westeurope",
      ]
    case .southAmerica: ["brazilsouth", "brazilsoutheast", "chilecentral"]
    case .other:
      [
        "australiacentral", "australiacentral2", "australiaeast", "australiasoutheast", "centralindia", "eastasia",
        "indonesiacentral", "israelcentral", "japaneast", "japanwest", "koreacentral", "koreasouth", "malaysiawest",
        "newzealandnorth", "qatarcentral", "southafricanorth", "southafricawest", "southeastasia", "southindia",
        "uaecentral", "uaenorth", "westindia",
      ]
    }
  }
}
