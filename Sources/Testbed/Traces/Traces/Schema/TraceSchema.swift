/// The description of a trace file: what a row is and what each of its columns holds.
package struct TraceSchema: Hashable, Sendable {
  package var file: TraceFile
  /// What one row is, as a noun phrase.
  package var row: String
  /// The order of rows, and what is left out, in one or two sentences.
  package var notes: String
  /// The columns from left to right.
  package var columns: [Column]

  /// Collects the columns that a row type declares.
  init<Row: ColumnGroup>(_ type: Row.Type, file: TraceFile, row: String, notes: String) {
    var (blank, collector) = (Row.blank, ColumnCollector())
    blank.columns(&collector)
    self.file = file
    self.row = row
    self.notes = notes
    columns = collector.columns
  }

  /// The file's first line, without the line feed.
  package var header: String { columns.map(\.name).joined(separator: ",") }
}

/// The description of a column.
package struct Column: Hashable, Sendable {
  /// The name in the header; it ends with the unit when there is one.
  package var name: String
  /// How the field is written.
  package var type: FieldType
  /// Whether the field may be empty, which means nil.
  package var isOptional: Bool
  /// Whether older files may lack the column, which then reads as empty. Such columns are optional and come last.
  package var isAdded: Bool
  /// The description in `docs/reference/traces.md`.
  package var meaning: String

  /// An `added` column is always optional.
  package init(_ name: String, _ type: FieldType, optional: Bool = false, added: Bool = false, _ meaning: String) {
    self.name = name
    self.type = type
    isOptional = optional || added
    isAdded = added
    self.meaning = meaning
  }
}

/// How a field is written.
package enum FieldType: Hashable, Sendable {
  /// Text, quoted per RFC 4180 when it contains a comma, a quote or a line break.
  case text
  /// One of a closed set of words.
  case word([String])
  /// A non-negative integer.
  case count
  /// Seconds since the run's start, or a length in seconds, with six decimals.
  case seconds
  /// Milliseconds with three decimals.
  case milliseconds
  /// Microseconds with three decimals; may be negative.
  case microseconds
  /// A fraction with six decimals.
  case ratio
  /// Like ``ratio``, for a column whose name already implies a fraction, such as `loss`.
  case share
  /// Megabits per second, with three decimals.
  case megabits
  /// Events per second, with three decimals.
  case rate
  /// US dollars, with nine decimals: exact.
  case usd
  /// A number with six decimals, in the unit of another column.
  case decimal

  /// The number of decimals; nil for text.
  var decimals: Int? {
    switch self {
    case .text, .word: nil
    case .count: 0
    case .milliseconds, .microseconds, .megabits, .rate: 3
    case .seconds, .ratio, .share, .decimal: 6
    case .usd: 9
    }
  }

  /// What the reader expects, for error messages and the reference.
  package var expectation: String {
    switch self {
    case .text: "text"
    case .word(let words): words.joined(separator: " | ")
    case .count: "a whole number"
    case .seconds: "seconds with six decimals"
    case .milliseconds: "milliseconds with three decimals"
    case .microseconds: "microseconds with three decimals"
    case .ratio, .share: "a ratio with six decimals"
    case .megabits: "Mbit/s with three decimals"
    case .rate: "a rate per second with three decimals"
    case .decimal: "a number with six decimals"
    case .usd: "US dollars with nine decimals"
    }
  }
}

private struct ColumnCollector: ColumnVisitor {
  var columns: [Column] = []
  var isInOptionalGroup = false

  mutating func visit<Value: FieldValue>(
    _ name: String, _ value: inout Value, _ unit: Value.Unit, added: Bool, _ meaning: () -> String
  ) {
    let isOptional = Value.isOptional || isInOptionalGroup
    columns.append(Column(name, Value.fieldType(unit), optional: isOptional, added: added, meaning()))
  }

  mutating func group<Group: ColumnGroup>(_ group: inout Group?) {
    var blank = Group.blank
    isInOptionalGroup = true
    blank.columns(&self)
    isInOptionalGroup = false
  }
}
