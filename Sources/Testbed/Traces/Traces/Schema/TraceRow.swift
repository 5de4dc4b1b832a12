/// A value that is stored as consecutive columns of a trace file.
package protocol ColumnGroup {
  /// The value that decoding starts from. A column that an older file lacks keeps its value from here.
  static var blank: Self { get }

  /// Declares the columns from left to right. The writer, the reader, `docs/reference/traces.md` and the Python schema follow from it.
  ///
  /// To add a column, append `column(name, &property, added: true, meaning)` and run `SchemaReferenceTests` with
  /// `ERAFT_REWRITE=1`.
  mutating func columns(_ column: inout some ColumnVisitor & ~Copyable)
}

/// A row of a trace file.
///
/// Times are kept in nanoseconds and written in whole microseconds, so a row round-trips exactly when its times are whole
/// microseconds. An empty optional text is read back as nil.
package protocol TraceRow: ColumnGroup, Hashable, Sendable {
  static var schema: TraceSchema { get }

  // Rows use the defaults of these two. As requirements they are specialised per row type, even for callers in other modules.
  consuming func encode(into encoder: inout RowEncoder)
  init(from decoder: inout RowDecoder) throws(TraceError)
}

extension TraceRow {
  @inline(__always)
  package consuming func encode(into encoder: inout RowEncoder) {
    columns(&encoder)
  }

  package init(from decoder: inout RowDecoder) throws(TraceError) {
    self = .blank
    columns(&decoder)
    if let failure = decoder.failure.take() { throw failure }
  }
}

/// Encodes, decodes or describes the columns of a row. Calls are inlined, so names and descriptions cost nothing when
/// writing.
package protocol ColumnVisitor: ~Copyable {
  mutating func visit<Value: FieldValue>(
    _ name: String, _ value: inout Value, _ unit: Value.Unit, added: Bool, _ meaning: () -> String)

  /// Declares columns that are either all filled or all empty.
  mutating func group<Group: ColumnGroup>(_ group: inout Group?)

  /// Declares a constraint on the columns so far, given whether the run is sampled. Only the reader checks it.
  mutating func require(_ expected: String, _ holds: (_ isSampled: Bool) -> Bool)
}

extension ColumnVisitor where Self: ~Copyable {
  /// Declares a column. `added` marks one that files of older formats lack; such columns come last.
  @inline(__always)
  mutating func callAsFunction<Value: FieldValue>(
    _ name: String, _ value: inout Value, _ unit: Value.Unit, added: Bool = false, _ meaning: @autoclosure () -> String
  ) {
    visit(name, &value, unit, added: added, meaning)
  }

  /// Declares a column whose type has only one format.
  @inline(__always)
  mutating func callAsFunction<Value: FieldValue>(
    _ name: String, _ value: inout Value, added: Bool = false, _ meaning: @autoclosure () -> String
  ) where Value.Unit == Void {
    visit(name, &value, (), added: added, meaning)
  }

  /// Declares how many rows this one represents: more than 1 in the steady windows of a sampled run.
  @inline(__always)
  mutating func weight(_ weight: inout Int, at column: String) {
    self("weight", &weight, added: true, "the number of rows that this one represents: the weight at `\(column)`")
  }

  @inline(__always)
  package mutating func require(_ expected: String, _ holds: (_ isSampled: Bool) -> Bool) {}
}

extension ColumnGroup {
  /// The number of columns, without building a schema.
  static var columnCount: Int {
    var (blank, counter) = (Self.blank, ColumnCounter())
    blank.columns(&counter)
    return counter.count
  }
}

private struct ColumnCounter: ColumnVisitor {
  var count = 0

  mutating func visit<Value: FieldValue>(_: String, _: inout Value, _: Value.Unit, added: Bool, _: () -> String) {
    count += 1
  }

  mutating func group<Group: ColumnGroup>(_: inout Group?) { count += Group.columnCount }
}
