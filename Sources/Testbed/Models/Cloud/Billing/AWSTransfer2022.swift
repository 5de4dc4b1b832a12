import RaftBase

extension TransferTariff {
  /// AWS prices as of 2022-12: skyplane-project/skyplane, `skyplane/data/aws_transfer_costs.csv` (Apache-2.0).
  package static let aws2022 = TransferTariff(
    bytesPerGigabyte: 1 << 30,
    regions: [
      Region("us-east-1", 20_000, ["us-east-2": .microUSD(10_000)]),
      Region("us-east-2", 20_000, ["us-east-1": .microUSD(10_000)]),
      Region("us-west-1", 20_000),
      Region("us-west-2", 20_000),
      Region("ca-central-1", 20_000),
      Region("sa-east-1", 138_000),
      Region("eu-west-1", 20_000),
      Region("eu-west-2", 20_000),
      Region("eu-west-3", 20_000),
      Region("eu-central-1", 20_000),
      Region("eu-north-1", 20_000),
      Region("eu-south-1", 20_000),
      Region("ap-northeast-1", 90_000),
      Region("ap-northeast-2", 80_000),
      Region("ap-northeast-3", 90_000),
      Region("ap-southeast-1", 90_000),
      Region("ap-southeast-2", 98_000),
      Region("ap-south-1", 86_000),
      Region("ap-east-1", 90_000),
      Region("af-south-1", 147_000),
      Region("me-south-1", 110_500),
    ])
}

extension TransferTariff.Region {
  /// Prices in millionths of a USD per gigabyte.
  fileprivate init(
    _ name: String, _ elsewhere: Int64, _ exceptions: [String: TransferRate] = [:]
  ) {
    // Between zones, AWS charges 0.01 USD per gigabyte out and the same again in.
    self.init(name: name, elsewhere: .microUSD(elsewhere), exceptions: exceptions, betweenZones: .microUSD(20_000))
  }
}
