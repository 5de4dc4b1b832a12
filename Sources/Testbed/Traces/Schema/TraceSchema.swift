/// The description of a trace file: what a row is and what each of its columns holds.
package struct TraceSchema: Hashable, Sendable {
  /// The file.
  package var file: TraceFile
  /// What one row is, as a noun phrase.
  package var row: String
  /// The order of rows, and what is left out, in one or two sentences.
  package var notes: String
  /// The columns from left to right.
  package var columns: [Column]

  /// Makes a schema.
  package init(file: TraceFile, row: String, notes: String, columns: [Column]) {
    self.file = file
    self.row = row
    self.notes = notes
    self.columns = columns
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
  /// Whether the field may be empty, which means: none.
  package var isOptional: Bool
  /// Whether older files may lack the column, which then reads as empty. Such columns are optional, and the last ones.
  package var isAdded: Bool
  /// What the field says.
  package var meaning: String

  /// Makes a column; one that was `added` is optional.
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
  /// Text, quoted as RFC 4180 says when it holds a comma, a quote or a line break.
  case text
  /// One of a closed set of words.
  case word([String])
  /// A whole number, not negative.
  case count
  /// Seconds since the run's start, or a length in seconds, with six decimals.
  case seconds
  /// Milliseconds with three decimals.
  case milliseconds
  /// Microseconds with three decimals; may be negative.
  case microseconds
  /// A share of one, with six decimals.
  case ratio
  /// A share of one like ``ratio``, in a column whose name says so by itself, such as `loss`.
  case share
  /// Megabits per second, with three decimals.
  case megabits
  /// Events per second, with three decimals.
  case rate
  /// US dollars, with nine decimals: exact.
  case usd
  /// A number with six decimals, in the unit of another column.
  case decimal

  /// A type made of the raw values of an enumeration.
  static func word<Word: RawRepresentable<String> & CaseIterable>(_ type: Word.Type) -> FieldType {
    .word(type.allCases.map(\.rawValue))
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

/// A row of a trace file: a value that can be written as a line and read back.
///
/// Times are kept in nanoseconds and written in whole microseconds, so a row survives the way through a file exactly
/// when its times are whole microseconds. An optional text that is empty comes back as none.
package protocol TraceRow: Hashable, Sendable {
  /// The description of the file; the one place where its columns are named.
  static var schema: TraceSchema { get }
  /// Writes the fields in the order of the schema's columns.
  func encode(into row: inout RowEncoder)
  /// Reads the fields in the order of the schema's columns; throws ``TraceError/malformed(file:line:column:found:expected:)``.
  init(from row: inout RowDecoder) throws(TraceError)
}
