import RaftKeyValue

/// Checks whether a history of key-value operations is linearizable (Herlihy, Wing: Linearizability, 1990).
///
/// A history is linearizable when each key's subhistory is, so keys are checked one by one. An operation of unknown
/// outcome may take effect at any time after its invocation, even after its client's later operations, or never, in
/// which case the order omits it. If one operation returned in the same nanosecond in which another was invoked, they
/// count as concurrent, which can hide a violation but never causes a false one. Such operations of one client are
/// ordered by sequence number.
///
/// The search is bounded in time and memory. Beyond its ``Limits`` the verdict is unknown.
package struct LinearizabilityChecker: Sendable {
  /// The limits at which a search is abandoned.
  package struct Limits: Hashable, Sendable {
    /// The maximum number of placements for one key, including undone ones, on top of eight per operation. Up to 64
    /// times as many candidates may be examined.
    package var stepsPerKey = 20_000_000
    /// The maximum number of placements for all keys together, including undone ones.
    package var steps = 400_000_000
    /// The maximum number of cached configurations and discovered states for one key, of 100 to 350 bytes each. A
    /// configuration counts once more for every 512 operations of unknown outcome that the key has.
    package var configurations = 4_000_000

    /// More steps than any search could take, yet far from overflowing.
    static let most = 1 << 48

    /// The documented defaults.
    package init() {}
  }

  package var limits: Limits

  package init(limits: Limits = Limits()) { self.limits = limits }

  /// Checks a history. Keys are checked in order of first appearance, and the first violation is reported. A violation
  /// takes precedence over keys whose search was abandoned.
  package func check(_ history: borrowing History) -> LinearizabilityReport {
    let (places, starts) = partition(history)
    var search = KeySearch(valueCount: history.values.strings.count)
    var reason: LinearizabilityVerdict.UnknownReason?
    for key in 0..<history.keyCount where starts[key] < starts[key + 1] {
      let slice = places[starts[key]..<starts[key + 1]]
      let name = history.keys.strings[key]
      search.key.load(slice, key: key, of: history)
      let left = min(limits.steps, Limits.most) - search.steps
      let limit = min(left, min(limits.stepsPerKey, Limits.most) + 8 * slice.count)
      switch limit > 0 ? search.run(stepLimit: limit, configurationLimit: limits.configurations) : .outOfSteps {
      case .linearizable: break
      case .violation:
        return LinearizabilityReport(
          verdict: .violation(violation(of: search, key: name, operations: slice.count, in: history)),
          counts: history.counts, steps: search.steps)
      case .outOfSteps:
        reason = reason ?? .steps(key: name, limit: limit > 0 ? limit : limits.steps)
        // With no steps left, no other key can be checked either.
        if left <= 0 {
          return LinearizabilityReport(verdict: .unknown(reason!), counts: history.counts, steps: search.steps)
        }
      case .outOfConfigurations:
        reason = reason ?? .configurations(key: name, limit: limits.configurations)
      }
    }
    return LinearizabilityReport(
      verdict: reason.map { .unknown($0) } ?? .linearizable, counts: history.counts, steps: search.steps)
  }

  /// The operations' indices grouped by key, in their order within a key, and where each key's group begins.
  private func partition(_ history: borrowing History) -> (places: ContiguousArray<Int32>, starts: [Int]) {
    var starts = [Int](repeating: 0, count: history.keyCount + 1)
    for operation in history.operations { starts[Int(operation.key) + 1] += 1 }
    for key in 0..<history.keyCount { starts[key + 1] += starts[key] }
    var free = starts
    var places = ContiguousArray(repeating: Int32(0), count: history.operations.count)
    for (place, operation) in history.operations.enumerated() {
      places[free[Int(operation.key)]] = Int32(place)
      free[Int(operation.key)] += 1
    }
    return (places, starts)
  }

  private func violation(
    of search: borrowing KeySearch, key: Key, operations: Int, in history: borrowing History
  ) -> LinearizabilityViolation {
    let end = search.best
    func words(_ list: ContiguousArray<Int32>, _ places: ContiguousArray<Int32>, _ history: borrowing History)
      -> [String]
    {
      var lines: [String] = []
      for operation in list {
        lines.append(StepText.text(of: history.operations[Int(places[Int(operation)])], in: history))
      }
      return lines
    }
    return LinearizabilityViolation(
      key: key, operations: operations, longestPrefix: end.placed,
      lastPlaced: words(end.last, search.key.places, history),
      state: state(at: end, of: search.key, in: history), stuck: words(end.stuck, search.key.places, history))
  }

  /// Describes the key's value at a dead end. If the state stands for many values, the operation that produced it
  /// determines which.
  private func state(
    at end: borrowing KeySearch.DeadEnd, of key: borrowing KeyOperations, in history: borrowing History
  ) -> String {
    if end.writer >= 0 {
      switch history.operations[Int(key.places[Int(end.writer)])].step {
      case .write(let value), .exchange(_, let value): return StepText.text(of: value, in: history)
      default: break
      }
    }
    return key.table.text(of: end.state, in: history) ?? "a value that no operation expects"
  }
}
