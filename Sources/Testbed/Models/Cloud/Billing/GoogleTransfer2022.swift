import RaftNetworkModel

extension TransferTariff {
  /// Google Cloud's prices between VMs, as skyplane-project/skyplane records them (`skyplane/compute/gcp`, Apache-2.0).
  package static let google2022: TransferTariff = {
    let names = LatencyTable.builtIn.flatMap(\.sites).filter { Provider(region: $0) == .gcp }
    return TransferTariff(
      bytesPerGigabyte: 1 << 30,
      regions: names.map { source in
        Region(
          name: source, elsewhere: perGibibyte(cents: 8),
          exceptions: Dictionary(names.map { ($0, googleRate(from: source, to: $0)) }) { first, _ in first },
          betweenZones: perGibibyte(cents: 1))
      })
  }()

  private static func googleRate(from source: String, to destination: String) -> TransferRate {
    switch (GoogleContinent(region: source), GoogleContinent(region: destination)) {
    case (.northAmerica, .northAmerica): perGibibyte(cents: 1)
    case (.europe, .europe): perGibibyte(cents: 2)
    case (.asia, .asia): perGibibyte(cents: 5)
    case (.oceania, _), (_, .oceania): perGibibyte(cents: 15)
    default: perGibibyte(cents: 8)
    }
  }

  private static func perGibibyte(cents: Int64) -> TransferRate { .microUSD(cents * 10_000) }
}
