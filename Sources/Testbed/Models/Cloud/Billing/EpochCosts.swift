import Raft
import RaftBase

/// Instance costs per epoch of a run. Each billed second is charged to the epoch in which it begins.
///
/// The one-minute billing minimum can extend past the last epoch; those seconds are charged to the last epoch. The
/// epochs therefore sum exactly to the cost of the instances.
package struct EpochCosts: Hashable, Sendable {
  /// How long an epoch is; the last one may be shorter.
  package let length: TimeSpan
  /// Indexed by epoch.
  package private(set) var costs: [Money]

  /// Creates `count` consecutive epochs with zero cost, beginning at the start of the run.
  package init(length: TimeSpan, count: Int) {
    precondition(length > .zero && count >= 0, "epochs need a length")
    self.length = length
    costs = Array(repeating: .zero, count: count)
  }

  /// Adds an instance's cost.
  package mutating func add(_ time: BilledTime) {
    guard !costs.isEmpty else { return }
    var epoch = min(Int(time.launched.nanoseconds / length.nanoseconds), costs.count - 1)
    var sum = ProductSum(divisor: 3_600)
    var paid = Money.zero
    var done: Int64 = 0
    while done < time.seconds {
      let isLast = epoch == costs.count - 1
      let end = isLast ? time.seconds : time.count(before: .zero + length * Int64(epoch + 1))
      time.add(done..<end, to: &sum)
      // Round the running total rather than each part, so that rounding errors do not accumulate.
      costs[epoch] += sum.rounded - paid
      (paid, done, epoch) = (sum.rounded, end, epoch + 1)
    }
  }
}
