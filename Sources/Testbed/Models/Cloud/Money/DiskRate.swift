import Raft
import RaftBase

/// The price of provisioned block storage.
package struct DiskRate: Hashable, Sendable {
  let perGibibyteMonth: Money
  let hoursPerMonth: Int64

  /// Bills a volume for its started seconds, at least 60. Refunds for revoked instances do not cover their volumes.
  package func charge(gibibytes: Int, for lifetime: TimeSpan) -> (billed: TimeSpan, cost: Money) {
    let seconds = max(60, BilledTime.started(in: lifetime))
    var sum = ProductSum(divisor: hoursPerMonth * 3_600)
    sum.add(perGibibyteMonth.nanoUSD * Int64(gibibytes), times: seconds)
    return (.seconds(seconds), sum.rounded)
  }
}
