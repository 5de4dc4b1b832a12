/// The name of an instance type, such as `c5.large`.
package struct InstanceTypeName: Hashable, Comparable, Sendable, ExpressibleByStringLiteral, CustomStringConvertible {
  /// The name as its provider writes it.
  package var rawValue: String
  package init(_ rawValue: String) { self.rawValue = rawValue }
  package init(stringLiteral value: String) { rawValue = value }
  /// Orders by Unicode scalar.
  package static func < (left: InstanceTypeName, right: InstanceTypeName) -> Bool {
    left.rawValue.unicodeScalars.lexicographicallyPrecedes(right.rawValue.unicodeScalars)
  }
  package var description: String { rawValue }
}
