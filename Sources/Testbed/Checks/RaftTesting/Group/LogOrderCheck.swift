import Raft

/// A client's request to a group, and the reply.
struct ClientCall: Sendable {
  var step: Step
  var started: Instant
  /// When the reply arrived; nil if none did.
  var ended: Instant?
  var answer: [UInt8]?
}

/// Checks that what clients saw is linearizable (Herlihy, Wing: Linearizability, 1990), with the order of the log as the witness.
///
/// Searching for an order is slow and needs comparable states, whereas the log already provides an order. Commands must
/// take effect in log order, each between its invocation and its response, with the results that a single copy gives in
/// that order. A query's result must come from a state between the commands that ended before it began and those that
/// began after it ended, and that state must be no older than the one seen by any query that ended before it began.
struct LogOrderCheck {
  /// What contradicts the order.
  struct Contradiction: Hashable {
    var defect: TrialFailure.Defect
    var expected: String
    var found: String
  }

  /// The commands that took effect, in the order of the log.
  let commands: [ClientCall]
  /// The queries that were answered.
  let queries: [ClientCall]

  /// The first contradiction, if any. `apply` and `answer` must belong to one fresh copy of the state machine.
  func contradiction(apply: ([UInt8]) -> [UInt8], answer: ([UInt8]) -> [UInt8]) -> Contradiction? {
    if let found = timeContradiction() { return found }
    var waiting = waitingQueries()
    for count in 0...commands.count {
      if let found = settle(&waiting, after: count, answer) { return found }
      guard count < commands.count, case .command(let bytes) = commands[count].step else { continue }
      let right = apply(bytes)
      if let told = commands[count].answer, told != right {
        return Contradiction(
          defect: .notLinearizable, expected: ByteText.text(right),
          found: "\(ByteText.text(told)) for \(ByteText.text(commands[count].step)), number \(count + 1) in the log")
      }
    }
    return nil
  }

  /// A command that took effect before another one that had ended before it began.
  private func timeContradiction() -> Contradiction? {
    var latest: ClientCall?
    for command in commands {
      if let ended = command.ended, let latest, ended < latest.started {
        return Contradiction(
          defect: .notLinearizable,
          expected: "that \(ByteText.text(command.step)), answered at \(ended), takes effect before what began later",
          found: "that \(ByteText.text(latest.step)), begun at \(latest.started), took effect before it")
      }
      if latest.map({ $0.started < command.started }) ?? true { latest = command }
    }
    return nil
  }

  /// A query whose result has not matched any state yet.
  private struct Waiting {
    var query: ClientCall
    /// How many commands must have taken effect: those that ended before the query began, and what is before them in the log.
    var least: Int
  }

  /// The queries by start time, so that one that ended before another began comes first.
  private func waitingQueries() -> [Waiting] {
    let ends = commands.enumerated().compactMap { place, command in command.ended.map { (at: $0, count: place + 1) } }
      .sorted { $0.at < $1.at }
    var passed = 0
    var least = 0
    return queries.sorted { $0.started < $1.started }.map { query in
      while passed < ends.count, ends[passed].at < query.started {
        least = max(least, ends[passed].count)
        passed += 1
      }
      return Waiting(query: query, least: least)
    }
  }

  /// Removes the queries that the state after `count` commands explains. The earliest such state is best, because it
  /// leaves the most options for later queries.
  private func settle(
    _ waiting: inout [Waiting], after count: Int, _ answer: ([UInt8]) -> [UInt8]
  ) -> Contradiction? {
    let next = count < commands.count ? commands[count].started : .distantFuture
    var firstEnd = Instant.distantFuture
    var left: [Waiting] = []
    for entry in waiting {
      let ended = entry.query.ended ?? .distantFuture
      // None may see an older state than one that ended before it began.
      if entry.least <= count, entry.query.started <= firstEnd, case .query(let bytes) = entry.query.step {
        let right = answer(bytes)
        if right == entry.query.answer { continue }
        if count == commands.count || ended < next {
          return Contradiction(
            defect: .notLinearizable, expected: ByteText.text(right),
            found: "\(ByteText.text(entry.query.answer ?? [])) for \(ByteText.text(entry.query.step)), "
              + "asked at \(entry.query.started) and answered at \(ended)")
        }
      }
      firstEnd = min(firstEnd, ended)
      left.append(entry)
    }
    waiting = left
    return nil
  }
}
