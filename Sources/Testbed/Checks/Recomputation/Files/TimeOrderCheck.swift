import RaftBase
import RaftTraces

/// Checks that a file's times never decrease from one row to the next.
struct TimeOrderCheck {
  /// The time columns. The first that is not empty applies.
  private let columns: [String]
  private var last = Int64.min

  init(_ columns: String...) { self.columns = columns }

  /// Compares the current row with the previous one.
  mutating func check(_ rows: FieldReader) throws {
    for column in columns {
      guard let time = try rows.optional(column) else { continue }
      try rows.require(
        time >= last, column, "at least \(FixedDecimals.text(last, decimals: 6))", by: "the order of the file")
      last = time
      return
    }
  }

  /// Checks the order of all rows of a file.
  static func check(path: String, _ order: TimeOrderCheck) throws {
    let rows = try FieldReader(path: path)
    var order = order
    while try rows.next() { try order.check(rows) }
  }
}
