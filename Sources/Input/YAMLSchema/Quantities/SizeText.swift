/// A number of bytes as text: `128B`, `4KiB`, `1MB`.
package enum SizeText {
  private static let units = [
    QuantityUnit(name: "B", scale: 1), QuantityUnit(name: "kB", scale: 1_000),
    QuantityUnit(name: "KiB", scale: 1 << 10),
    QuantityUnit(name: "MB", scale: 1_000_000), QuantityUnit(name: "MiB", scale: 1 << 20),
    QuantityUnit(name: "GB", scale: 1_000_000_000),
    QuantityUnit(name: "GiB", scale: 1 << 30),
  ]

  package static let expected = "a size such as 4KiB (B, kB, KiB, MB, MiB, GB, GiB)"

  /// Parses an exact size in bytes, at most 1 TiB.
  package static func parse(_ text: String) throws(QuantityError) -> Int {
    let bytes = try units.parse(text, expected: expected)
    guard bytes.magnitude <= 1 << 40 else { throw .outOfRange(expected: "a size of at most 1024GiB") }
    return Int(bytes)
  }

  /// The text that ``parse(_:)`` reads back as the same size.
  package static func format(_ bytes: Int) -> String { units.format(Int64(bytes), zero: "0B") }
}
