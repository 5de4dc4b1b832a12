/// A list that has at least one element, such as the keys of an operation over several keys.
@frozen
package struct NonEmpty<Element> {
  /// The elements, at least one.
  package let elements: [Element]

  /// Makes a list of some elements; nil when there are none.
  @inlinable
  package init?(_ elements: [Element]) {
    if elements.isEmpty { return nil }
    self.elements = elements
  }

  /// The first element.
  @inlinable
  package var first: Element { elements[0] }

  /// How many there are, at least 1.
  @inlinable
  package var count: Int { elements.count }
}

extension NonEmpty: Sendable where Element: Sendable {}
extension NonEmpty: Equatable where Element: Equatable {}
extension NonEmpty: Hashable where Element: Hashable {}

/// A key and the value it is to have.
package struct KeyedValue: Hashable, Sendable {
  /// The key.
  package var key: Key
  /// The value.
  package var value: Value

  /// Makes a pair.
  package init(_ key: Key, _ value: Value) {
    self.key = key
    self.value = value
  }
}
