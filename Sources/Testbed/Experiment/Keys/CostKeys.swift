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
          "The maximum cost of instances in one epoch, in US dollars."),
        Field(
          "total", Codec<Money>.usd.optional("none"), \.total,
          "The maximum cost of instances over the whole run, in US dollars."),
      ])
    }, initial: { BudgetPlan() })

  static let costs = Codec<CostPlan>.section(
    {
      Section(fields: [
        Field(
          "billing", .words(), \.billing,
          """
          `per-second`: rounded up to whole seconds, with a minimum of 60; `per-hour`: rounded up to whole hours, \
          as on AWS before October 2017.
          """),
        Field(
          "provider", Codec<Provider>.words().optional("regions"), \.provider,
          "The provider whose billing rules apply to instances. `aws`: the spot price is fixed for each "
            + "instance-hour, and an instance revoked in its first hour is free; `gcp`: an instance is free only "
            + "if revoked in its first minute; `regions`: inferred from each site's name."
        ),
        Field(
          "on_demand", Codec<HourlyRate>.usdPerHour.optional("catalog"), \.onDemand,
          """
          The hourly price of a voter's machine in US dollars; `catalog` uses the price of `resources` in its \
          region.
          """),
        Field(
          "transfer", .flag, \.transfer,
          "Whether cross-site and cross-zone traffic is billed, at the 2022 prices of the regions' provider."),
      ])
    }, initial: { CostPlan() })
}
