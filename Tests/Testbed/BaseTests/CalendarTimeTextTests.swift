import RaftBase
import Testing

@Suite struct CalendarTimeTextTests {
  @Test(
    "A formatted time round-trips",
    arguments: [
      "1970-01-01T00:00:00Z", "2000-02-29T23:59:59.5Z", "2016-04-25T12:06:56Z", "2100-03-01T00:00:00.000000001Z",
      "2199-12-31T23:59:59Z",
    ])
  func readsBack(_ text: String) throws {
    #expect(try #require(CalendarTime(text)).description == text)
  }

  @Test("Every day of a century has its own date")
  func days() throws {
    for day in 0..<36_525 as Range<Int64> {
      let time = CalendarTime(nanoseconds: day * 86_400 * 1_000_000_000)
      #expect(CalendarTime(time.description) == time)
    }
  }
}
