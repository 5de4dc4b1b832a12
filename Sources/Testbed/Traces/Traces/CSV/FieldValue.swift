import Raft
import RaftKeyValue

/// A type that a column can hold, with its CSV format.
package protocol FieldValue {
  /// Selects the format if the type has several.
  associatedtype Unit = Void
  static var isOptional: Bool { get }
  static func fieldType(_ unit: Unit) -> FieldType
  func write(_ unit: Unit, to row: inout RowEncoder)
  static func read(_ unit: Unit, from row: inout RowDecoder) throws(TraceError) -> Self
}

extension FieldValue {
  package static var isOptional: Bool { false }
}

/// Nil is an empty field.
extension Optional: FieldValue where Wrapped: FieldValue {
  package static var isOptional: Bool { true }
  package static func fieldType(_ unit: Wrapped.Unit) -> FieldType { Wrapped.fieldType(unit) }
  @inline(__always)
  package func write(_ unit: Wrapped.Unit, to row: inout RowEncoder) {
    if let value = self { value.write(unit, to: &row) }
  }
  package static func read(_ unit: Wrapped.Unit, from row: inout RowDecoder) throws(TraceError) -> Self {
    row.field.isEmpty ? nil : try Wrapped.read(unit, from: &row)
  }
}

extension String: FieldValue {
  package static func fieldType(_: Void) -> FieldType { .text }
  @inline(__always)
  package func write(_: Void, to row: inout RowEncoder) { row.text(self) }
  package static func read(_: Void, from row: inout RowDecoder) throws(TraceError) -> Self { try row.text() }
}

/// An enumeration that is written as its raw value, which must need no quoting.
package protocol WordField: FieldValue, RawRepresentable<String>, CaseIterable where Unit == Void {}

extension WordField {
  package static func fieldType(_: Void) -> FieldType { .word(allCases.map(\.rawValue)) }
  @inline(__always)
  package func write(_: Void, to row: inout RowEncoder) { row.output.append(text: rawValue) }
  package static func read(_: Void, from row: inout RowDecoder) throws(TraceError) -> Self {
    guard let word = Self(rawValue: try row.text()) else { throw row.mistake(fieldType(()).expectation) }
    return word
  }
}

extension Int: FieldValue {
  package static func fieldType(_: Void) -> FieldType { .count }
  @inline(__always)
  package func write(_: Void, to row: inout RowEncoder) { row.output.append(decimal: Int64(self)) }
  package static func read(_: Void, from row: inout RowDecoder) throws(TraceError) -> Self {
    guard let count = Int(exactly: try row.unsigned()) else { throw row.mistake("a whole number below 2^63") }
    return count
  }
}

/// An identifier that is written as its number.
package protocol IdentifierField: FieldValue where Unit == Void {
  var rawValue: UInt64 { get }
  init(_ rawValue: UInt64)
}

extension IdentifierField {
  package static func fieldType(_: Void) -> FieldType { .count }
  @inline(__always)
  package func write(_: Void, to row: inout RowEncoder) { row.output.append(decimal: rawValue) }
  package static func read(_: Void, from row: inout RowDecoder) throws(TraceError) -> Self { Self(try row.unsigned()) }
}

extension ClientID: IdentifierField {}
extension LogIndex: IdentifierField {}
extension Round: IdentifierField {}
extension Term: IdentifierField {}

/// The clock that an instant in a row is on. Files always hold seconds on the run's clock; see ``RunClock``.
package enum InstantUnit {
  case runClock
  case simulated
  /// Simulated time that ends an interval: at the end of a steady window it maps to before the skipped span.
  case simulatedEnd
}

extension Instant: FieldValue {
  package static func fieldType(_: InstantUnit) -> FieldType { .seconds }
  @inline(__always)
  package func write(_ unit: InstantUnit, to row: inout RowEncoder) {
    let instant = unit == .runClock ? self : unit == .simulated ? row.clock.run(self) : row.clock.run(end: self)
    row.output.append(Fixed.microseconds(instant.nanoseconds), decimals: 6)
  }
  package static func read(_: InstantUnit, from row: inout RowDecoder) throws(TraceError) -> Self {
    Instant(nanoseconds: try row.fixed(.seconds, scale: 1_000))
  }
}

package enum SpanUnit { case seconds, milliseconds, microseconds }

extension TimeSpan: FieldValue {
  package static func fieldType(_ unit: SpanUnit) -> FieldType {
    unit == .seconds ? .seconds : unit == .milliseconds ? .milliseconds : .microseconds
  }
  @inline(__always)
  package func write(_ unit: SpanUnit, to row: inout RowEncoder) {
    let value = unit == .microseconds ? nanoseconds : Fixed.microseconds(nanoseconds)
    row.output.append(value, decimals: unit == .seconds ? 6 : 3)
  }
  package static func read(_ unit: SpanUnit, from row: inout RowDecoder) throws(TraceError) -> Self {
    TimeSpan(nanoseconds: try row.fixed(fieldType(unit), scale: unit == .microseconds ? 1 : 1_000))
  }
}

/// The name of a `ratio` column ends in `_ratio`; that of a `share`, such as `loss`, does not.
package enum RatioUnit { case ratio, share }

extension Ratio: FieldValue {
  package static func fieldType(_ unit: RatioUnit) -> FieldType { unit == .ratio ? .ratio : .share }
  @inline(__always)
  package func write(_: RatioUnit, to row: inout RowEncoder) { row.output.append(millionths, decimals: 6) }
  package static func read(_: RatioUnit, from row: inout RowDecoder) throws(TraceError) -> Self {
    Ratio(millionths: try row.fixed(.ratio))
  }
}

extension Rate: FieldValue {
  package static func fieldType(_: Void) -> FieldType { .rate }
  @inline(__always)
  package func write(_: Void, to row: inout RowEncoder) { row.output.append(thousandths, decimals: 3) }
  package static func read(_: Void, from row: inout RowDecoder) throws(TraceError) -> Self {
    Rate(thousandths: try row.fixed(.rate))
  }
}

package enum MoneyUnit { case nanoUSD }

extension Int64: FieldValue {
  package static func fieldType(_: MoneyUnit) -> FieldType { .usd }
  package func write(_: MoneyUnit, to row: inout RowEncoder) { row.output.append(self, decimals: 9) }
  package static func read(_: MoneyUnit, from row: inout RowDecoder) throws(TraceError) -> Self { try row.fixed(.usd) }
}
