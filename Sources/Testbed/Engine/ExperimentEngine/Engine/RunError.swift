/// An error that prevents a run from starting or continuing.
package struct RunError: Error, Sendable, CustomStringConvertible {
  /// The reason as a sentence.
  package let description: String

  package init(_ description: String) { self.description = description }
}
