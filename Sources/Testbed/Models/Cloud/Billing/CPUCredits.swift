import Raft
import RaftBase

/// The CPU credits of a burstable EC2 instance in unlimited mode, the default of T3 (EC2 User Guide, *Unlimited mode concepts*).
///
/// The instance earns its baseline and spends its CPU time. It can save, or owe, what it earns in 24 hours. A larger debt is
/// charged immediately, and the rest when the instance is terminated.
package struct CPUCredits: Hashable, Sendable {
  /// The price of a vCPU-hour of surplus credits on Linux, in all regions.
  package static let price = HourlyRate.microUSD(50_000)

  /// The CPU time that the instance earns per second, on all its vCPUs together.
  private let baseline: Double
  /// In CPU seconds. A T3 instance starts without credits.
  private var balance = 0.0
  private var charged = 0.0

  package init(baseline: Double) { self.baseline = baseline }

  /// Accounts for a period in which the instance used this much CPU time.
  package mutating func spend(_ cpuTime: TimeSpan, in period: TimeSpan) {
    let most = baseline * 86_400
    balance = min(most, balance + baseline * period.seconds - cpuTime.seconds)
    charged += max(0, -most - balance)
    balance = max(balance, -most)
  }

  /// The CPU time that is charged if the instance is terminated now, in whole microseconds.
  package var surplus: TimeSpan { .microseconds(Int64(((charged + max(0, -balance)) * 1e6).rounded())) }

  /// The price of that CPU time.
  package var cost: Money {
    var sum = ProductSum(divisor: TimeSpan.seconds(3_600).nanoseconds)
    sum.add(Self.price.nanoUSDPerHour, times: surplus.nanoseconds)
    return sum.rounded
  }
}
