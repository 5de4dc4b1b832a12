import RaftKeyValue

/// The result of the linearizability check, and how much work it took.
package struct LinearizabilityReport: Hashable, Sendable {
  package var verdict: LinearizabilityVerdict
  /// How many operations were checked and left out.
  package var counts: History.Counts
  /// The number of placements, including undone ones.
  package var steps: Int
}

/// Whether a history is linearizable.
package enum LinearizabilityVerdict: Hashable, Sendable {
  /// Every key's operations have an order that respects time and explains every result.
  case linearizable
  /// One key's operations have no such order.
  case violation(LinearizabilityViolation)
  /// The search was abandoned without finding a violation.
  case unknown(UnknownReason)

  /// Why the search was abandoned.
  package enum UnknownReason: Hashable, Sendable, CustomStringConvertible {
    /// A key took more steps than allowed.
    case steps(key: Key, limit: Int)
    /// A key exceeded the limit on cached configurations.
    case configurations(key: Key, limit: Int)

    package var description: String {
      switch self {
      case .steps(let key, let limit): "key \(key): gave up after \(limit) steps"
      case .configurations(let key, let limit): "key \(key): gave up with \(limit) configurations remembered"
      }
    }
  }
}

/// One key's history that has no linearization, and how far the search got.
package struct LinearizabilityViolation: Hashable, Sendable {
  package var key: Key
  /// How many operations the key has.
  package var operations: Int
  /// The length of the longest valid order found.
  package var longestPrefix: Int
  /// Descriptions of the last few operations of the longest order found, in that order.
  package var lastPlaced: [String]
  /// A description of the key's value after the longest order found.
  package var state: String
  /// Descriptions of the operations that cannot come next; the first is the one that returned first.
  package var stuck: [String]

  /// The violation as lines of text.
  package var lines: [String] {
    ["key \(key): \(longestPrefix) of \(operations) operations can be ordered; then the key holds \(state)"]
      + lastPlaced.map { "  placed: \($0)" } + stuck.map { "  stuck:  \($0)" }
  }
}
