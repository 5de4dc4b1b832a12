import Raft
import RaftBase

/// Allocates a budget across several epochs that are known in advance, and returns the plan for the first.
///
/// Each epoch is planned separately under the per-epoch cap. Then the units of all epochs compete for the horizon's
/// budget by their gain-to-price ratio. Within an epoch, units keep their order: a unit is never bought before the
/// units that its gain depends on.
enum HorizonPlanner {
  /// The units of the first epoch.
  ///
  /// - Parameters:
  ///   - cap: the most that the fleet of one epoch may cost; nil means no cap.
  ///   - allowance: the most that the fleets of all epochs may cost together; nil means no cap.
  static func firstEpoch(
    of forecasts: [EpochForecast], planner: FleetPlanner, cap: Money?, allowance: Money?
  ) -> [PlannedUnit] {
    guard let first = forecasts.first else { return [] }
    guard let allowance, forecasts.count > 1 else {
      let caps = [cap, allowance].compactMap { $0 }
      return planner.plan(first, cap: caps.min(), reusing: planner.layout.fleet)
    }
    var bids: [Bid] = []
    var units: [PlannedUnit] = []
    for (epoch, forecast) in forecasts.enumerated() {
      let plan = planner.plan(forecast, cap: cap, reusing: epoch == 0 ? planner.layout.fleet : [])
      if epoch == 0 { units = plan }
      var value = Double.infinity
      for (place, unit) in plan.enumerated() {
        value = min(value, unit.gain / Double(max(1, unit.cost.microUSD)))
        bids.append(Bid(epoch: epoch, place: place, value: value, cost: unit.cost))
      }
    }
    bids.sort { $0.value != $1.value ? $0.value > $1.value : ($0.epoch, $0.place) < ($1.epoch, $1.place) }
    var spent = Money.zero
    var isClosed = Array(repeating: false, count: forecasts.count)
    var bought = 0
    for bid in bids where !isClosed[bid.epoch] {
      guard spent + bid.cost <= allowance else {
        isClosed[bid.epoch] = true
        continue
      }
      spent = spent + bid.cost
      if bid.epoch == 0 { bought += 1 }
    }
    return Array(units.prefix(bought))
  }

  /// One unit of an epoch's plan. Kept small, because a long run has many.
  private struct Bid {
    var epoch: Int
    /// Its index in the plan.
    var place: Int
    /// The gain-to-price ratio, capped at that of the preceding units in its epoch.
    var value: Double
    var cost: Money
  }
}
