import Raft
import RaftBase

/// The unit of a latency table's numbers, and whether they are one-way. The default is round trips in milliseconds.
struct LatencyMeaning {
  /// Milliseconds per unit.
  static let units: [String: Double] = [
    "us": 0.001, "\u{B5}s": 0.001, "\u{3BC}s": 0.001, "usec": 0.001, "microseconds": 0.001, "ms": 1, "msec": 1,
    "milliseconds": 1, "s": 1_000, "sec": 1_000, "seconds": 1_000,
  ]

  /// Nil where the file does not say.
  private let isOneWay: Bool?
  private let unit: Double?
  private var assumesUnit = false

  /// Milliseconds, known to be either one-way or round-trip.
  init(isOneWay: Bool) { (self.isOneWay, unit) = (isOneWay, 1) }

  /// Infers the meaning from a heading such as `RTT (ms)` and a title such as `One-way delay in µs`.
  init(heading: String, title: String) throws(UserFileError) {
    func words(_ text: String) -> [Substring] { text.split { " _,:".contains($0) } }
    func unit(_ word: Substring) -> Double? {
      let name = word.filter { !"()[].".contains($0) }
      // In capitals these mean a country and a source, not units.
      return name == "US" || name == "S" ? nil : Self.units[name.lowercased()]
    }
    // In prose only `in s` and `(s)` state a unit, and `every 10 s` does not.
    let prose = words(title)
    let stated = zip([""] + prose, prose).filter { $0 == "in" || $1.first == "(" || $1.first == "[" }.map(\.1)
    let units = Set((words(heading) + stated).compactMap(unit))
    let terms = "\(title) \(heading)".lowercased().split { !$0.isLetter }.joined(separator: " ")
    func says(_ phrases: String...) -> Bool { phrases.contains { " \(terms)".contains(" \($0)") } }
    let (oneWay, roundTrip) = (says("one way", "oneway"), says("rtt", "round trip", "roundtrip", "ping"))
    guard units.count < 2, !(oneWay && roundTrip) else {
      throw UserFileError(
        .file, found: "a heading with two meanings, '\((prose + [heading[...]]).joined(separator: " "))'",
        expected: "one, such as rtt_ms or one_way_ms")
    }
    isOneWay = oneWay || roundTrip ? oneWay : nil
    self.unit = units.first
  }

  private var legs: Double { isOneWay == true ? 1 : 2 }
  private var longest: Double { LatencyTable.longestDelay.milliseconds * legs }

  /// The valid range, for error messages.
  var expectation: String { "milliseconds in 0 ... \(Int(longest))" }

  /// The one-way delay in nanoseconds; nil when it is out of range.
  mutating func oneWay(_ number: DecimalNumber, in ownUnit: Double?) -> Int64? {
    if ownUnit == nil, unit == nil { assumesUnit = true }
    let milliseconds = number.double * (ownUnit ?? unit ?? 1)
    return (0...longest).contains(milliseconds) ? TimeSpan(milliseconds: milliseconds / legs).nanoseconds : nil
  }

  /// A warning about the assumptions made so far, if any.
  func assumptionNote(on source: String, advice: String) -> TableNote? {
    guard assumesUnit || isOneWay == nil else { return nil }
    return TableNote(
      found: source, readAs: (isOneWay == true ? "one-way delays" : "round trips") + (assumesUnit ? " in ms" : ""),
      advice: "\(advice) rtt_ms or one_way_ms")
  }
}
