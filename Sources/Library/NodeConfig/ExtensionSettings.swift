/// Identifies a node setting that is defined outside the library.
package protocol ExtensionKey {
  associatedtype Value: Hashable & Sendable
  static var defaultValue: Value { get }
}

/// Values by key type. A value that equals its default is not stored, so it compares equal to an unset one.
package struct ExtensionSettings: Hashable, Sendable {
  private struct Box: Hashable, Sendable {
    let value: any Hashable & Sendable

    static func == (left: Box, right: Box) -> Bool { AnyHashable(left.value) == AnyHashable(right.value) }
    func hash(into hasher: inout Hasher) { value.hash(into: &hasher) }
  }

  private var boxes: [ObjectIdentifier: Box] = [:]

  package subscript<Key: ExtensionKey>(key: Key.Type) -> Key.Value {
    get { boxes[ObjectIdentifier(key)].flatMap { $0.value as? Key.Value } ?? Key.defaultValue }
    set { boxes[ObjectIdentifier(key)] = newValue == Key.defaultValue ? nil : Box(value: newValue) }
  }
}
