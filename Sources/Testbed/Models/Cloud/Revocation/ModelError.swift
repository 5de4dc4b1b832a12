/// An invalid model parameter.
package struct ModelError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The model's name.
  package let model: String
  /// What was found and what was expected.
  package let fault: String

  init(model: String, fault: String) {
    self.model = model
    self.fault = fault
  }

  /// The error in one line.
  package var description: String { "\(model): \(fault)" }
}
