import Raft

/// A duration as text: `150ms`, `10s`, `1.5h`.
package enum DurationText {
  private static let units = [
    QuantityUnit(name: "ns", scale: 1), QuantityUnit(name: "us", scale: 1_000),
    QuantityUnit(name: "ms", scale: 1_000_000),
    QuantityUnit(name: "s", scale: 1_000_000_000), QuantityUnit(name: "min", scale: 60_000_000_000),
    QuantityUnit(name: "h", scale: 3_600_000_000_000), QuantityUnit(name: "d", scale: 86_400_000_000_000),
  ]

  /// Ten years, so that the sum of a few durations cannot overflow 64 bits.
  package static let longest = TimeSpan.seconds(3_650 * 86_400)

  package static let expected = "a duration such as 150ms (ns, us, ms, s, min, h, d)"

  /// Parses a duration exactly; 0 needs no unit.
  package static func parse(_ text: String) throws(QuantityError) -> TimeSpan {
    let span = TimeSpan(nanoseconds: try units.parse(text, expected: expected))
    guard span.nanoseconds.magnitude <= longest.nanoseconds.magnitude else {
      throw .outOfRange(expected: "a duration of at most 3650d")
    }
    return span
  }

  /// Formats a duration so that it round-trips through ``parse(_:)``. Of the units common in experiments, it uses the
  /// largest that gives an integer (`90s`, not `1.5min`; `2h`).
  package static func format(_ span: TimeSpan) -> String {
    units.filter { !["min", "d"].contains($0.name) }.format(span.nanoseconds, zero: "0s")
  }
}
