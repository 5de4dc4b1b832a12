import RaftKeyValue

/// What the linearizability check found, and how much it looked at.
package struct LinearizabilityReport: Hashable, Sendable {
  /// What was found.
  package var verdict: LinearizabilityVerdict
  /// How many operations were checked and left out.
  package var counts: History.Counts
  /// How many operations were placed in an order, taken back ones included.
  package var steps: Int
}

/// Whether a history is linearizable.
package enum LinearizabilityVerdict: Hashable, Sendable {
  /// Every key's operations have an order that respects time and explains every result.
  case linearizable
  /// One key's operations have no such order.
  case violation(LinearizabilityViolation)
  /// The search was given up; nothing wrong was found until then.
  case unknown(UnknownReason)

  /// Why the search was given up.
  package enum UnknownReason: Hashable, Sendable, CustomStringConvertible {
    /// A key took more steps than allowed.
    case steps(key: Key, limit: Int)
    /// A key took more memory than allowed: configurations remembered.
    case configurations(key: Key, limit: Int)

    /// The reason in words.
    package var description: String {
      switch self {
      case .steps(let key, let limit): "key \(key): gave up after \(limit) steps"
      case .configurations(let key, let limit): "key \(key): gave up with \(limit) configurations remembered"
      }
    }
  }
}

/// One key's history that has no sequential explanation, as far as the search came.
package struct LinearizabilityViolation: Hashable, Sendable {
  /// The key.
  package var key: Key
  /// How many operations the key has.
  package var operations: Int
  /// How many of them could be ordered at most.
  package var longestPrefix: Int
  /// The last few operations of the longest order found, in that order, in words.
  package var lastPlaced: [String]
  /// What the key holds after the longest order found, in words.
  package var state: String
  /// The operations of which none can come next, in words; the first is the one that returned first.
  package var stuck: [String]

  /// The violation, a line of text each.
  package var lines: [String] {
    ["key \(key): \(longestPrefix) of \(operations) operations can be ordered; then the key holds \(state)"]
      + lastPlaced.map { "  placed: \($0)" } + stuck.map { "  stuck:  \($0)" }
  }
}
