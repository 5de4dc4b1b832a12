import RaftBase

/// `predictive`: plans like `budget`, for a load that it forecasts from past epochs, per site and separately for reads
/// and writes. Prices are assumed constant.
package struct PredictivePolicy: MembershipPolicy {
  package struct Settings: Hashable, Sendable {
    /// How the next epoch's load is forecast; by default with a season of 24 epochs.
    package var forecast: HoltWinters.Settings
    /// How the fleet is sized.
    package var sizing: FleetSizing

    package init(forecast: HoltWinters.Settings = HoltWinters.Settings(), sizing: FleetSizing = FleetSizing()) {
      self.forecast = forecast
      self.sizing = sizing
    }
  }

  package let settings: Settings
  private var controller: FleetController
  private var series: [SiteID: Pair] = [:]

  package init(_ settings: Settings = Settings()) {
    self.settings = settings
    controller = FleetController(settings.sizing)
  }

  /// Updates the forecast with the last epoch's load, and plans the next epoch.
  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    let loads = observation.sites.map { site in
      var pair = series[site.id] ?? Pair(settings.forecast)
      // Skipping an epoch would shift the season.
      let isStalled = observation.hasOutage(at: site.id)
      pair.reads.observe(max(site.reads.offeredPerSecond, isStalled ? pair.reads.forecast : 0))
      pair.writes.observe(max(site.writes.offeredPerSecond, isStalled ? pair.writes.forecast : 0))
      series[site.id] = pair
      return SiteLoad(site: site.id, readsPerSecond: pair.reads.forecast, writesPerSecond: pair.writes.forecast)
    }
    return controller.decide(observation, expecting: [EpochForecast(loads: loads, offers: observation.offers)])
  }

  private struct Pair {
    var reads: HoltWinters
    var writes: HoltWinters

    init(_ settings: HoltWinters.Settings) { (reads, writes) = (HoltWinters(settings), HoltWinters(settings)) }
  }
}
