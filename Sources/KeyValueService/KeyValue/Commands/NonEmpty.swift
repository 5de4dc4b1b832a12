/// A list that has at least one element, such as the keys of an operation over several keys.
@frozen
package struct NonEmpty<Element> {
  /// The elements, at least one.
  package let elements: [Element]

  /// Returns nil if `elements` is empty.
  @inlinable
  package init?(_ elements: [Element]) {
    if elements.isEmpty { return nil }
    self.elements = elements
  }

  @inlinable
  package var first: Element { elements[0] }

  /// The number of elements, at least 1.
  @inlinable
  package var count: Int { elements.count }
}

extension NonEmpty: Sendable where Element: Sendable {}
extension NonEmpty: Equatable where Element: Equatable {}
extension NonEmpty: Hashable where Element: Hashable {}

/// A key-value pair.
package struct KeyedValue: Hashable, Sendable {
  package var key: Key
  package var value: Value

  package init(_ key: Key, _ value: Value) {
    self.key = key
    self.value = value
  }
}
