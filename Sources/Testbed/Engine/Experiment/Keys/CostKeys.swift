import Raft
import RaftBase
import RaftCloud

/// The keys of `budget` and `costs`.
enum CostKeys {
  static let budget = Codec<BudgetPlan>.section(
    {
      Section(fields: [
        Field(
          "per_epoch", Codec<Money>.usd.optional("none"), \.perEpoch,
          "The maximum cost of one epoch, in US dollars."),
        Field(
          "total", Codec<Money>.usd.optional("none"), \.total,
          "The maximum cost of the whole run, in US dollars."),
      ])
    }, initial: { BudgetPlan() })

  static let costs = Codec<CostPlan>.section(
    {
      Section(fields: [
        Field(
          "billing", .words(), \.billing,
          """
          `per-second`: rounded up to whole seconds, with a minimum of 60 (on Azure, down to whole minutes); \
          `per-hour`: rounded up to whole hours, \
          as on AWS before October 2017; `prorated`: whole seconds without a minimum or a refund, for studies that \
          compress lifetimes into a short run.
          """),
        Field(
          "provider", Codec<Provider>.words().optional("regions"), \.provider,
          "The provider whose billing rules apply to instances. `aws`: the spot price is fixed for each "
            + "instance-hour, and an instance revoked in its first hour is free; `gcp`: an instance is free only "
            + "if revoked in its first minute; `azure`: no refund; `regions`: inferred from each site's name. It also "
            + "sets the notice period and disk price of sites that are not named after a region."
        ),
        Field(
          "on_demand", Codec<HourlyRate>.usdPerHour.optional("catalog"), \.onDemand,
          """
          The hourly price of a voter's machine in US dollars; `catalog` uses the price of `resources` in its \
          region.
          """),
        Field(
          "disk", disk.optional("none"), \.disk,
          "The billed volume of each voter and learner, rounded up to whole GiB. `auto`: three times a replica's "
            + "state, and at least 10GiB. A witness has no more than 10GiB, or three times `group.witness_log`."),
        Field(
          "transfer", .flag, \.transfer,
          "Whether cross-site and cross-zone traffic is billed, at the 2022 prices of the regions' provider."),
        Field(
          "regions", Codec<String>.plain("a region", such: "us-east-1").perSite().optional(), \.regions,
          fallback: "the site's name",
          "The region whose prices and terms apply at a site. Traffic between two sites of one region is billed like "
            + "that between zones."),
        Field(
          "transfer_prices", transferPrices, \.transferPrices, fallback: "none",
          "Your own prices of transfer, such as between two clouds. The last entry that applies counts."),
        Field(
          "instance_prices", instancePrices, \.instancePrices, fallback: "none",
          "Prices that replace the catalog's. The last entry that applies counts. A [provider](../guides/providers.md) "
            + "that charges for its machines fills this in when the run starts."),
      ])
    }, initial: { CostPlan() })

  private static let transferPrices = Codec<TransferPrice>.section(
    {
      Section(fields: [
        Field("from", .sites, \.from, "The sending sites."),
        Field(
          "to", .sites, \.to,
          "The receiving sites. If both keys name the same single site, the price is that between its zones."),
        Field("usd_per_gib", pricePerGibibyte, \.price, isRequired: true, "The price of 2^30 bytes, in US dollars."),
      ])
    }, initial: { TransferPrice() }
  ).list("a list of mappings", of: "prices", allowsEmpty: true).map({ $0 }, back: { $0.isEmpty ? nil : $0 })

  private static let instancePrices = Codec<InstancePrice>.section(
    {
      Section(fields: [
        Field("site", .siteName, \.site, isRequired: true, "The site."),
        Field("zone", Codec<String>.zoneName.optional(), \.zone, fallback: "all zones", "The zone of the spot price."),
        Field("instance", InstanceTypeKeys.reference, \.instance, isRequired: true, "The instance type."),
        Field("on_demand", .usdPerHour, \.onDemand, isRequired: true, "Its on-demand price."),
        Field(
          "spot", Codec<HourlyRate>.usdPerHour.optional(), \.spot, fallback: "the catalog's", "Its typical spot price."),
      ])
    }, initial: { InstancePrice() }
  ).list("a list of mappings", of: "prices", allowsEmpty: true).omitted(where: \.isEmpty)

  private static let pricePerGibibyte = Codec<Money>.usd.limited("", "at most 1000 US dollars") {
    $0.nanoUSD <= TransferRate.highest.nanoUSDPerGigabyte
  }

  private static let diskSize = Codec<Int>.positiveSize

  private static let disk = Codec<DiskPlan>(
    type: "\(diskSize.type), `auto`",
    read: { node, key, reading in node.text == "auto" ? .auto : diskSize.read(node, key, reading).map { .bytes($0) } },
    write: { plan in
      switch plan {
      case .auto: .text("auto")
      case .bytes(let size): diskSize.write(size)
      }
    })
}
