/// Why a run cannot begin, or go on.
package struct RunError: Error, Sendable, CustomStringConvertible {
  /// The reason as a sentence.
  package let description: String

  /// Makes a refusal with its reason.
  package init(_ description: String) { self.description = description }
}
