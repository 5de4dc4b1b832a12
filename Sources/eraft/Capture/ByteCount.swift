import ArgumentParser

/// A number of bytes on the command line, such as `500MB`.
struct ByteCount: ExpressibleByArgument {
  var bytes: Int

  private static let units = [("GB", 1_000_000_000), ("MB", 1_000_000), ("kB", 1_000), ("B", 1)]

  init(bytes: Int) { self.bytes = bytes }

  /// Parses an integer and a unit.
  init?(argument: String) {
    guard let (unit, size) = Self.units.first(where: { argument.hasSuffix($0.0) }),
      let count = Int(argument.dropLast(unit.count)), count > 0
    else { return nil }
    let (bytes, overflows) = count.multipliedReportingOverflow(by: size)
    guard !overflows else { return nil }
    self.bytes = bytes
  }

  /// The number with the largest unit that fits, for showing a default in `--help`.
  var defaultValueDescription: String {
    let (unit, size) = Self.units.first { bytes % $0.1 == 0 } ?? ("B", 1)
    return "\(bytes / size)\(unit)"
  }
}
