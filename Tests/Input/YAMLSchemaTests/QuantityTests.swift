import Raft
import RaftYAMLSchema
import Testing

@Suite("Quantities as text")
struct QuantityTests {
  @Test(
    "durations",
    arguments: [
      ("150ms", 150_000_000), ("10s", 10_000_000_000), ("1.5h", 5_400_000_000_000), ("0", 0), ("0.5us", 500),
      ("-5ms", -5_000_000), ("2min", 120_000_000_000), ("1d", 86_400_000_000_000), ("7 ns", 7),
      ("0.30000000000000004s", 300_000_000), ("0.6666666666666666s", 666_666_667), ("5e-05s", 50_000),
    ] as [(String, Int64)])
  func durations(text: String, nanoseconds: Int64) throws {
    let span = try DurationText.parse(text)
    #expect(span.nanoseconds == nanoseconds)
    #expect(try DurationText.parse(DurationText.format(span)) == span)
  }

  @Test(
    "invalid durations",
    arguments: [
      "5", "ms", "", "1e3s", "1.2.3s", "0.1ns", "5 parsecs", "∞s", "１s", "99999999999999999999999999999999999999999s",
      "4000d", ".", "-", "1.", "0x10s", "1s2", "1e-s", "1e-99s", "0.30000000000000004ns",
    ])
  func badDurations(text: String) {
    #expect(throws: QuantityError.self) { try DurationText.parse(text) }
  }

  @Test("errors say what was expected")
  func expectations() {
    func expectation(_ text: String) -> String? {
      do throws(QuantityError) {
        _ = try DurationText.parse(text)
        return nil
      } catch {
        return error.expectation
      }
    }
    let kind = "a duration such as 150ms (ns, us, ms, s, min, h, d)"
    #expect(expectation("fast") == kind)
    #expect(expectation("5") == "\(kind): the unit is missing")
    #expect(expectation("5m") == "\(kind): m is no unit here")
    #expect(expectation("0.1ns") == kind)
    #expect(expectation("4000d") == "a duration of at most 3650d")
  }

  @Test("sizes", arguments: [("128B", 128), ("4KiB", 4_096), ("1MB", 1_000_000), ("1.5KiB", 1_536), ("0B", 0)])
  func sizes(text: String, bytes: Int) throws {
    #expect(try SizeText.parse(text) == bytes)
    #expect(try SizeText.parse(SizeText.format(bytes)) == bytes)
  }

  @Test("rates", arguments: [("500/s", 500), ("30/min", 0.5), ("3600/h", 1), ("0.25/s", 0.25)])
  func rates(text: String, perSecond: Double) throws {
    #expect(try RateText.parse(text) == perSecond)
    #expect(try RateText.parse(RateText.format(perSecond)) == perSecond)
  }

  @Test(
    "fractions",
    arguments: [("0.1%", 0.001), ("0.001", 0.001), ("1000ppm", 0.001), ("-2%", -0.02), ("1", 1), ("1e-05", 0.00001)])
  func fractions(text: String, value: Double) throws {
    #expect(try FractionText.parse(text) == value)
  }

  @Test("invalid probabilities are rejected", arguments: ["1e400", "nan", "inf", "2", "-0.1", "101%"])
  func badProbabilities(text: String) {
    #expect(throws: QuantityError.self) { try FractionText.parseProbability(text) }
    #expect(throws: QuantityError.self) { try SizeText.parse(text) }
    #expect(throws: QuantityError.self) { try RateText.parse(text) }
  }

  @Test("random values round-trip")
  func roundTrip() throws {
    var random = RandomSource(seed: 5)
    for _ in 0..<500 {
      let span = TimeSpan(nanoseconds: Int64(random.next() >> UInt64(10 + random.next(below: 50))))
      if span <= DurationText.longest { #expect(try DurationText.parse(DurationText.format(span)) == span) }
      let bytes = Int(random.next() >> UInt64(24 + random.next(below: 39)))
      #expect(try SizeText.parse(SizeText.format(bytes)) == bytes)
      var value = random.nextUnit()
      for _ in 0..<random.next(below: 12) { value *= random.nextBool(probability: 0.5) ? 0.1 : 10 }
      #expect(try PlainNumberText.parse(PlainNumberText.format(value)) == value)
    }
  }
}
