import Raft
import RaftBase
import RaftCloud
import Testing

@Suite struct CPUCreditTests {
  /// A t3.nano: two vCPUs with a baseline of 5 % each.
  private func credits(after periods: [(hours: Int, percent: Double)]) -> CPUCredits {
    var credits = CPUCredits(baseline: 0.1)
    for (hours, percent) in periods {
      for _ in 0..<hours { credits.spend(TimeSpan(seconds: 2 * 36 * percent), in: .seconds(3_600)) }
    }
    return credits
  }

  /// EC2 User Guide, *Unlimited mode examples*, example 1. It rounds the 122.4 credits before the burst to 122, and so charges 304.
  @Test func theExampleOfTheUserGuide() {
    let untilBurst = [(24, 0), (12, 2.5), (24, 7), (12, 2.5), (5, 100.0)]
    #expect(abs(credits(after: untilBurst + [(13, 5), (24, 0)]).surplus.seconds / 60 - 303.6) < 1e-6)
    // Termination also charges the debt that idle hours would have paid down.
    #expect(abs(credits(after: untilBurst).surplus.seconds / 60 - (303.6 + 144)) < 1e-6)
  }

  @Test func aBurstThatTheSameDayPaysDownIsFree() {
    #expect(credits(after: [(1, 100), (23, 0)]).cost == .zero)
    #expect(credits(after: [(1, 55)]).cost == Money(nanoUSD: 50_000_000))
  }
}
