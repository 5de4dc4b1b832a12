import Raft
import RaftBase
import RaftPolicies
import Testing

/// Every sequence of read loads over four epochs at one site, with a total budget for a few observers.
struct ForesightTests {
  static let rates = [0.0, 1_500, 2_600, 4_000]
  static let epochs = 4
  /// The members cost 300,000 micro-USD per epoch, which leaves enough for five observer epochs.
  static let money = Money(microUSD: 300_000 * 4 + 50_000)
  static let sizing = FleetSizing(target: 1, readsPerServer: 1_000, patience: 1)

  static func sequence(_ code: Int) -> [Double] {
    var code = code
    return (0..<epochs).map { _ in
      defer { code /= rates.count }
      return rates[code % rates.count]
    }
  }

  static func play(_ loads: [Double], _ lookahead: Lookahead) -> ToyWorld {
    var sample = Sample()
    sample.budget = Budget(remaining: money, epochsLeft: epochs)
    sample.reads = [loads[0], 0, 0]
    var world = ToyWorld(sample)
    var policy: any MembershipPolicy = PeekPolicy(.init(lookahead: lookahead, sizing: sizing))
    for (epoch, load) in loads.enumerated() {
      let known = loads[epoch...].prefix(lookahead.epochs(outOf: epochs - epoch))
      world.sample.forecasts = known.map { Sample.forecast(reads: [$0, 0, 0]) }
      world.epoch(&policy, reads: [load, 0, 0], writes: 0)
    }
    return world
  }

  /// The optimum, found by trying every split of the five observer epochs.
  static func optimum(_ loads: [Double]) -> Double {
    func best(_ epoch: Int, _ left: Int) -> Double {
      guard epoch < epochs else { return 0 }
      return (0...left).map { min(loads[epoch], 1_000 * Double(1 + $0)) + best(epoch + 1, left - $0) }.max() ?? 0
    }
    return best(0, 5)
  }

  @Test(
    "Full foresight is never worse than the myopic choice, is often better, and is the optimum where units cost alike")
  func foresight() {
    var better = 0
    for code in 0..<(4 * 4 * 4 * 4) {
      let loads = Self.sequence(code)
      let myopic = Self.play(loads, .epochs(0))
      let foreseeing = Self.play(loads, .all)
      #expect(foreseeing.goodput >= myopic.goodput, "\(loads)")
      #expect(foreseeing.goodput == Self.optimum(loads), "\(loads)")
      #expect(foreseeing.spent <= Self.money && myopic.spent <= Self.money, "\(loads)")
      if foreseeing.goodput > myopic.goodput { better += 1 }
    }
    #expect(better > 100)
  }

  @Test("A policy sees as many epochs as it requests, up to the end of the run")
  func lookahead() {
    #expect(Lookahead.epochs(3).epochs(outOf: 10) == 3)
    #expect(Lookahead.epochs(3).epochs(outOf: 2) == 2)
    #expect(Lookahead.epochs(-1).epochs(outOf: 2) == 0)
    #expect(Lookahead.all.epochs(outOf: 7) == 7)
    #expect(ReactivePolicy().lookahead == .epochs(0))
  }
}
