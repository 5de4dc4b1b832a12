import Raft
import Testing

@testable import RaftNetworkModel

struct LinkDrawsTests {
  @Test(arguments: [0, 0.02, 0.3])
  func prefetchedDrawsEqualSingleDraws(whateverElseHappens share: Double) {
    var (single, choices) = (RandomSource(seed: 3), RandomSource(seed: 4))
    let models = JitterTests.models + [.none]
    var (draws, jitter) = (LinkDraws(single), models[3])
    draws.adopt(jitter)
    var (found, expected): ([Int64], [Int64]) = ([], [])
    for _ in 0..<3_000 {
      switch choices.nextBool(probability: share) ? choices.next(below: 3) : nil {
      case nil:
        found.append(draws.nextJitter().nanoseconds)
        expected.append(jitter.sample(&single).nanoseconds)
      case 0:
        found.append(draws.singleJitter().nanoseconds)
        expected.append(jitter.sample(&single).nanoseconds)
      case 1:
        found.append(draws.nextBool(probability: 0.5) ? 1 : 0)
        expected.append(single.nextBool(probability: 0.5) ? 1 : 0)
      default:
        jitter = models[Int(choices.next(below: UInt64(models.count)))]
        draws.adopt(jitter)
      }
    }
    #expect(found == expected)
    #expect(Set(found).count > 1_000)
  }
}
