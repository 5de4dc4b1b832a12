import Raft
import RaftBase
import RaftCloud

/// What would be spent beyond a budget if all that is there stayed, and prices with it.
package struct BudgetExcess: CustomStringConvertible {
  /// What the budget is for.
  package enum Scope: String {
    case epoch
    case run
  }

  package var scope: Scope
  /// The time whose billed seconds count.
  package var start: Instant
  package var end: Instant
  package var cost: Money
  package var cap: Money

  /// In words for a trace.
  package var description: String { "over-budget: the \(scope.rawValue) would cost \(cost) of \(cap) USD" }
}
