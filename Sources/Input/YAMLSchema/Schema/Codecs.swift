import Raft

// The scalars that keys of all sections share.

extension Codec<TimeSpan> {
  /// A length of time longer than zero.
  package static let positiveDuration = duration("a positive duration") { $0 > .zero }
  /// A length of time, zero allowed.
  package static let duration = duration("a duration that is not negative") { $0 >= .zero }

  private static func duration(_ expected: String, _ passes: @escaping @Sendable (TimeSpan) -> Bool) -> Codec {
    Codec.scalar(
      "duration", expected: DurationText.expected, parse: DurationText.parse, format: DurationText.format
    ).filtered(expected, passes)
  }
}

extension Codec<Int> {
  /// A size in bytes, at least one.
  package static let positiveSize = Codec.scalar(
    "size", expected: SizeText.expected, parse: SizeText.parse, format: SizeText.format
  ).filtered("a positive size") { $0 > 0 }

  /// A whole number within bounds.
  package static func integer(_ bounds: ClosedRange<Int>) -> Codec {
    let limit = "from \(bounds.lowerBound) to \(bounds.upperBound)"
    return parsed("whole number", expected: "a whole number \(limit)") { WholeNumber.parse($0, in: bounds) }.stating(
      limit)
  }
}

extension Codec<UInt64> {
  /// An unsigned 64-bit integer.
  package static let seed = parsed("whole number", expected: "a whole number from 0 to \(UInt64.max)") {
    WholeNumber.parse($0).flatMap(UInt64.init(exactly:))
  }
}

extension Codec<Double> {
  /// A probability, in 0 ... 1.
  package static let probability = Codec.scalar(
    "probability", expected: FractionText.expected, parse: FractionText.parseProbability, format: FractionText.format)

  /// A number greater than zero.
  package static let positiveNumber = Codec.scalar(
    "number", expected: PlainNumberText.expected, parse: PlainNumberText.parse, format: PlainNumberText.format
  ).filtered("a positive number") { $0 > 0 && $0 <= 1e12 }

  /// Operations per second, more than zero.
  package static let positiveRate = Codec.scalar(
    "rate", expected: RateText.expected, parse: RateText.parse, format: RateText.format
  ).filtered("a positive rate") { $0 > 0 }

  /// Operations per second, zero allowed.
  package static let rate = Codec.scalar(
    "rate", expected: RateText.expected, parse: RateText.parse, format: RateText.format
  ).filtered("a rate that is not negative") { $0 >= 0 }
}

extension Codec<Bool> {
  /// `true` or `false`, in any case: spreadsheets write `TRUE`, and Python `True`.
  package static let flag: Codec = {
    var codec = choice([("true", true), ("false", false)])
    codec.read = { [read = codec.read] node, key, reading in
      node.text.flatMap { Bool($0.lowercased()) } ?? read(node, key, reading)
    }
    return codec
  }()
}

extension Codec<String> {
  /// The name of an experiment.
  package static let experimentName = parsed(
    "name", expected: "a name of 1 to 64 letters, digits, -, _ and ., starting with a letter or digit"
  ) { Naming.isExperiment($0) ? $0 : nil }

  /// The name of a site.
  package static let siteName = parsed(
    "site",
    expected: "a site's name of 1 to 64 letters, digits, - and _, starting with a letter or digit, "
      + "and none of \(Naming.roles.joined(separator: ", "))"
  ) { Naming.isSite($0) && !Naming.roles.contains($0) ? $0 : nil }

  /// Any text.
  package static let word = parsed("word", expected: "a word") { $0 }
}

/// Integers, with optional `_` separators.
package enum WholeNumber {
  package static func parse(_ text: String) -> Int128? {
    let digits = text.filter { $0 != "_" }
    guard digits.utf8.count <= 20, text.first != "_", text.last != "_", !digits.isEmpty,
      digits.drop(while: { $0 == "-" }).allSatisfy({ ("0"..."9").contains($0) })
    else { return nil }
    return Int128(digits)
  }

  package static func parse(_ text: String, in bounds: ClosedRange<Int>) -> Int? {
    parse(text).flatMap(Int.init(exactly:)).flatMap { bounds.contains($0) ? $0 : nil }
  }
}
