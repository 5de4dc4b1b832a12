import Raft
import RaftKeyValue

/// Transactions, and the time that entries of the log have.
///
/// The leader puts its clock into the entries that need it; replicas never look at theirs. While nothing else brings the time,
/// it appends an entry of its own when the next key expires.
///
/// The first transaction is followed by a snapshot at once. An older version of the program would start from the log, leave
/// the transactions in it out, and go on with another state; it refuses a directory whose snapshot it cannot read.
extension Server {
  /// How long an entry that the log did not take waits to be tried again.
  private static let passingRetry = TimeSpan.milliseconds(10)

  /// Milliseconds since 1970 at a moment.
  private func unixTime(at now: Instant) -> Int64 { (now - Instant.zero + calendar).nanoseconds / 1_000_000 }

  /// Appends a transaction to the leader's log, if all who get the log know transactions; else an operation that does the same
  /// in a group without any, if there is one.
  mutating func propose(
    _ transaction: Transaction, for request: ClientRequest, from address: ClientAddress, at now: Instant
  ) {
    var command = Command(client: request.client, sequence: request.sequence, operation: request.operation)
    // Once one was applied, nodes that do not know them are not let in any more.
    if !store.hasTransactions, let obstacle = transactionObstacle {
      guard let plain = transaction.plainOperation else {
        var answer = Reply()
        answer.error(obstacle)
        return reply(.done(.reply(answer)), to: address, request.client, request.sequence)
      }
      command.operation = plain
    } else {
      var stamped = transaction
      stamped.time = unixTime(at: now)
      command.operation = .transaction(stamped)
    }
    propose(command.encoded(), for: request.client, request.sequence, from: address)
  }

  /// Appends an entry that passes the time on when keys have expired, unless one is on its way.
  mutating func passTimeIfDue(at now: Instant) {
    guard node.role == .leader, let due = store.nextPassing, !isPassingTime, now >= passingPause else {
      return
    }
    let time = unixTime(at: now)
    guard due <= time else { return }
    let operation = Operation.transaction(.passing(to: time))
    let command = Command(client: .sessionless, sequence: SequenceNumber(0), operation: operation)
    do {
      passing = try node.propose(command.encoded())
    } catch {
      // The log is full, or somebody else is to lead. Trying in each turn would keep the host busy with nothing else.
      passingPause = now + Server.passingRetry
    }
  }

  /// Whether the entry that was appended last is still to be applied.
  private var isPassingTime: Bool {
    passing.map { $0.term == node.term && $0.index > node.appliedIndex } ?? false
  }

  /// When the leader is to pass the time on next.
  var passingDeadline: Instant {
    guard node.role == .leader, let due = store.nextPassing, !isPassingTime else { return .distantFuture }
    // A key may be set to expire in more years than an instant has.
    guard due < Int64.max / 2_000_000 else { return .distantFuture }
    return max(passingPause, Instant.zero + (TimeSpan.milliseconds(due) - calendar))
  }
}
