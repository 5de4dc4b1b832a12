import Testing

@testable import RaftBase

struct CalendarTimeTests {
  /// 2025-01-31T18:00:00Z.
  private static let evening = CalendarTime(nanoseconds: 1_738_346_400_000_000_000)

  @Test(
    "The forms of RFC 3339 give the same instant",
    arguments: [
      "2025-01-31T18:00:00Z", "2025-01-31 18:00:00Z", "2025-01-31T18:00Z", "2025-01-31 18:00:00+00:00",
      "2025-01-31T18:00:00.000000Z", "2025-01-31T23:30:00+05:30", "2025-01-31T13:00-05:00",
    ])
  func spellings(text: String) { #expect(CalendarTime(text) == Self.evening) }

  @Test(
    "Invalid, zoneless and ambiguous timestamps are rejected",
    arguments: [
      "", "yesterday", "2025-01-31", "2025-01-31T18:00:00", "2025-02-29T00:00:00Z", "2025-13-01T00:00:00Z",
      "1969-12-31T23:59:59Z", "2201-01-01T00:00:00Z", "2025-01-31T24:00:00Z", "2025-01-31T18:60:00Z",
      "2025-01-31T18:00:00+0100 UTC", "2025-01-31T18:00:00 EST", "01/02/2025 18:00 UTC", "31/01/25 18:00 UTC",
      "2025-01-31T18:00:00Z and more", "2025-01-31T18:00:00.0000000001Z", "13:00 PM", "17383464",
      "9999999999999", "9999999999",
    ])
  func others(text: String) { #expect(CalendarTime(text) == nil) }

  @Test("Years start at the right instant, including leap years and centuries")
  func years() {
    #expect(CalendarTime("1970-01-01T00:00:00Z")?.nanoseconds == 0)
    #expect(CalendarTime("2000-03-01T00:00:00Z")?.nanoseconds == 951_868_800_000_000_000)
    #expect(CalendarTime("2101-01-01T00:00:00.000000001Z")?.nanoseconds == 4_133_980_800_000_000_001)
  }
}
