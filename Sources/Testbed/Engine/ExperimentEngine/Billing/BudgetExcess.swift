import Raft
import RaftBase
import RaftCloud
import RaftTraces

/// A projected budget overrun, assuming that all current instances stay and prices do not change.
package struct BudgetExcess: CustomStringConvertible {
  /// The period that the budget covers.
  package enum Scope: String {
    case epoch
    case run
  }

  package var scope: Scope
  /// The interval whose billed seconds are counted.
  package var start: Instant
  package var end: Instant
  package var cost: Money
  package var cap: Money

  /// For an overrun that has happened.
  var remark: Remark {
    let period = scope == .run ? "the run" : "the epoch from \(Int(start.seconds)) s"
    return Remark(.budgetExceeded, ["period": period, "cost_usd": "\(cost)", "budget_usd": "\(cap)"])
  }

  /// The text for traces.
  package var description: String { "over-budget: the \(scope.rawValue) would cost \(cost) of \(cap) USD" }
}
