import Raft
import Testing

@testable import RaftNetworkModel

struct FsyncTimeTests {
  private let time = FsyncTime(mean: .microseconds(1_650), p99: .microseconds(3_900), p999: .microseconds(10_200))

  private func relativeError(_ value: Double, _ expected: Double) -> Double { abs(value / expected - 1) }

  @Test func drawsHaveTheStatedStatistics() throws {
    var (time, random) = (try #require(time), RandomSource(seed: 2))
    let draws: [Double] = (0..<1_000_000).map { _ in time.draw(&random).milliseconds }.sorted()
    let total: Double = draws.reduce(0, +)
    #expect(relativeError(total / 1e6, 1.65) < 0.005)
    #expect(relativeError(draws[990_000], 3.9) < 0.02)
    #expect(relativeError(draws[999_000], 10.2) < 0.06)
    // Renewal theory: the mean residual life is E[X²] / 2 E[X].
    let squares: Double = draws.map { $0 * $0 }.reduce(0, +)
    let remainders: [Double] = (0..<1_000_000).map { _ in time.drawRemainder(age: .seconds(1), &random).milliseconds }
    let remainder: Double = remainders.reduce(0, +) / 1e6
    #expect(relativeError(remainder, squares / total / 2) < 0.02)
    time = FsyncTime(constant: .milliseconds(1))
    let before = random
    #expect(time.draw(&random) == .milliseconds(1) && random == before)
    for _ in 0..<100 { #expect(time.drawRemainder(age: .microseconds(300), &random) >= .microseconds(700)) }
  }

  @Test(arguments: [(2, 1, 3), (1, 5, 5), (1, 2, 900), (1, 500, 800), (1, 1, 1)] as [(Int64, Int64, Int64)])
  func impossibleStatisticsAreRefused(mean: Int64, p99: Int64, p999: Int64) {
    #expect(FsyncTime(mean: .milliseconds(mean), p99: .milliseconds(p99), p999: .milliseconds(p999)) == nil)
  }
}
