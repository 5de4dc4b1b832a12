/// Operations per second as text: `500/s`, `30/min`.
package enum RateText {
  package static let expected = "a rate such as 500/s (/s, /min, /h)"

  /// Parses a rate in operations per second, at most 1e9.
  package static func parse(_ text: String) throws(QuantityError) -> Double {
    guard let decimal = QuantityText(text) else { throw .malformed(expected: expected) }
    let seconds: Double
    switch decimal.unit {
    case "/s": seconds = 1
    case "/min": seconds = 60
    case "/h": seconds = 3_600
    case "": throw .missingUnit(expected: expected)
    default: throw .unknownUnit(String(decimal.unit), expected: expected)
    }
    let rate = decimal.real(dividedBy: seconds)
    guard rate <= 1e9 else { throw .outOfRange(expected: "a rate of at most 1000000000/s") }
    return rate
  }

  /// The text that ``parse(_:)`` reads back as the same rate.
  package static func format(_ rate: Double) -> String { PlainNumberText.format(rate) + "/s" }
}
