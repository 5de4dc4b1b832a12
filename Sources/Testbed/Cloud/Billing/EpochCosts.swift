import Raft
import RaftBase

/// What instances cost in each epoch of a run: their billed seconds that begin in it.
///
/// What begins after the last epoch, since at least a minute is billed, counts in that one. So all epochs together cost
/// exactly what the instances do.
package struct EpochCosts: Hashable, Sendable {
  /// How long an epoch is; the last one may be shorter.
  package let length: TimeSpan
  /// By number of the epoch.
  package private(set) var costs: [Money]

  /// Opens the books for a number of epochs that follow each other from the start of the run on.
  package init(length: TimeSpan, count: Int) {
    precondition(length > .zero && count >= 0, "epochs need a length")
    self.length = length
    costs = Array(repeating: .zero, count: count)
  }

  /// Enters what an instance costs.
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
      // Rounded sums and not sums of what is rounded, so that nothing is lost.
      costs[epoch] += sum.rounded - paid
      (paid, done, epoch) = (sum.rounded, end, epoch + 1)
    }
  }
}
