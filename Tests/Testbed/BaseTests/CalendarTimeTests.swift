import Testing

@testable import RaftBase

struct CalendarTimeTests {
  /// 2025-01-31T18:00:00Z.
  private static let evening = CalendarTime(nanoseconds: 1_738_346_400_000_000_000)

  @Test(
    "Common timestamp formats give the same instant",
    arguments: [
      "2025-01-31T18:00:00Z", "2025-01-31 18:00:00Z", "2025-01-31t18:00z", "2025-01-31 18:00:00+00:00",
      "2025-01-31T18:00:00.000000 UTC", "2025-01-31 18:00:00 +0000 UTC", "2025-01-31T23:30:00+05:30",
      "2025-01-31T13:00:00-0500", "2025-01-31 19:00+01", "20250131T180000Z", "2025/1/31 18:00 GMT",
      "31.01.2025 18:00:00 UTC", "31.1.2025, 18:00 UTC", "31/01/2025 18:00 UTC", "1/31/2025 6:00 PM UTC",
      "31 Jan 2025 18:00:00 GMT", "Jan 31, 2025 6:00:00 pm UTC", "31-January-2025 18:00Z", "1738346400",
      "1738346400000", "1738346400.000",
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
