import Raft
import RaftBase
import RaftCloud
import Testing

@Suite struct PriceHistoryTests {
  private func pool(_ zone: String, _ product: String = "Linux/UNIX") -> PricePool {
    PricePool(type: "m3.medium", zone: zone, product: product)
  }

  private func record(_ time: String, _ pool: PricePool, microUSD: Int64) throws -> SpotPriceRecord {
    SpotPriceRecord(time: try #require(CalendarTime("2016-04-25T\(time)Z")), pool: pool, price: .microUSD(microUSD))
  }

  @Test("A price history gives each pool its own series, oldest first")
  func seriesOfPools() throws {
    let history = SpotPriceHistory([
      try record("14:00:00", pool("us-east-1b"), microUSD: 12_000),
      try record("13:30:00", pool("us-east-1a"), microUSD: 80_000),
      try record("13:00:00", pool("us-east-1b", "Windows"), microUSD: 70_000),
      try record("12:06:56", pool("us-east-1b"), microUSD: 9_400),
    ])
    #expect(history.records.count == 4)
    #expect(history.zones(of: "m3.medium") == ["us-east-1a", "us-east-1b"])
    let series = history.series(of: pool("us-east-1b"))
    #expect(series == steps([(0, .microUSD(9_400)), (6_784, .microUSD(12_000))]))
    #expect(history.series(of: pool("us-east-1c")) == nil)
    #expect(history.series(of: pool("us-east-1b", "Windows")) == .constant(.microUSD(70_000)))
    let origin = try #require(CalendarTime("2016-04-25T13:00:00Z"))
    #expect(
      history.series(of: pool("us-east-1b"), from: origin)
        == steps([(0, .microUSD(9_400)), (3_600, .microUSD(12_000))]))
  }

  @Test("The first price also applies before its record, and the first of simultaneous records wins")
  func edges() throws {
    let history = SpotPriceHistory([
      try record("14:00:00", pool("z"), microUSD: 300_000), try record("14:00:00", pool("z"), microUSD: 200_000),
      try record("13:00:00", pool("z"), microUSD: 100_000),
    ])
    #expect(
      history.series(of: pool("z"), from: CalendarTime("2016-04-25T12:00:00Z"))
        == steps([(0, .microUSD(100_000)), (7_200, .microUSD(300_000))]))
    #expect(history.contradictions.map(\.dropped) == [.microUSD(200_000)])
  }
}
