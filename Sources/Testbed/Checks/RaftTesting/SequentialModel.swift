/// A reference implementation of a state machine, as simple as possible: one copy, no snapshots, no optimisations.
///
/// A trial compares every result that a client gets with the model's. Without a model, the state machine serves as its
/// own. A trial then detects that a group differs from a single copy, but not that both are wrong.
public protocol SequentialModel: Sendable {
  /// Applies a command and returns its result.
  mutating func apply(_ command: [UInt8]) -> [UInt8]
  /// Returns the result of a query.
  func answer(_ query: [UInt8]) -> [UInt8]
}
