import Raft

/// Timed operations: those that need the wall clock.
///
/// The leader timestamps the entries that need it; replicas never read their own clocks. If something expires and no
/// other entry carries a timestamp, the leader appends one that only advances the clock.
extension ReplicaServer {
  /// The delay before an entry that the log rejected is retried.
  private static var passingRetry: TimeSpan { .milliseconds(10) }

  /// Converts an instant to Unix milliseconds.
  private func unixTime(at now: Instant) -> Int64 { (now - Instant.zero + calendar).nanoseconds / 1_000_000 }

  /// Appends a timed operation to the leader's log.
  mutating func proposeTimed(_ request: ReplicaRequest<State>, from address: ClientAddress, at now: Instant) {
    var command = ReplicaCommand(client: request.client, sequence: request.sequence, operation: request.operation)
    State.stamp(&command.operation, unixMilliseconds: unixTime(at: now))
    let last = node.lastPosition.index
    propose(command.encoded(), for: request.client, request.sequence, from: address)
    if hasReadLeases { declareFootprint(of: command.operation, ifProposedAfter: last) }
  }

  /// Appends an entry that advances the state's clock when something has expired, unless one is in flight.
  mutating func passTimeIfDue(at now: Instant) {
    guard node.role == .leader, let due = store.nextExpiry, !isPassingTime, now >= passingPause else {
      return
    }
    let time = unixTime(at: now)
    guard due <= time, let operation = State.tick(to: time) else { return }
    let command = ReplicaCommand<State.Input>(client: .sessionless, sequence: SequenceNumber(0), operation: operation)
    do {
      passing = try node.propose(command.encoded())
      node.declareFootprint { $0.insertClock() }
    } catch {
      // The log is full, or leadership is being transferred. Retrying in every turn would keep the host spinning.
      passingPause = now + Self.passingRetry
    }
  }

  /// Whether the last clock-advancing entry has yet to be applied.
  private var isPassingTime: Bool {
    passing.map { $0.term == node.term && $0.index > node.appliedIndex } ?? false
  }

  /// When the leader must next advance the state's clock.
  var passingDeadline: Instant {
    guard node.role == .leader, let due = store.nextExpiry, !isPassingTime else { return .distantFuture }
    // An expiry time may lie beyond the range of an instant.
    guard due < Int64.max / 2_000_000 else { return .distantFuture }
    return max(passingPause, Instant.zero + (TimeSpan.milliseconds(due) - calendar))
  }
}
