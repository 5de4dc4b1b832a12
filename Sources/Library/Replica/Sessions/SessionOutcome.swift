import Raft

/// The outcome of applying a command.
package enum SessionOutcome<State: ReplicatedState>: Hashable, Sendable {
  /// It was executed now, with this result.
  case executed(State.Output)
  /// A duplicate: it was executed earlier, with this result, and was not executed again.
  case repeated(State.Output)
  /// Not executed: the session has a higher sequence number, so the client no longer waits for this command. Whether an
  /// earlier attempt was executed is unknown.
  case stale(last: SequenceNumber)
  /// Not executed: the session is unknown and the sequence number is not above the expiry watermark, so an earlier
  /// attempt may have been executed. A command with a higher number reopens the session.
  case sessionExpired(above: SequenceNumber)
  /// Not executed: another group owns the data, according to this routing.
  case moved(State.Router)
  /// Not executed: the data has not yet arrived from its previous group.
  case awaited
  /// Not executed: the state already contains this log index.
  case alreadyApplied(through: LogIndex)

  /// The result to return to the client, if any.
  package var result: State.Output? {
    switch self {
    case .executed(let result), .repeated(let result): result
    case .stale, .sessionExpired, .moved, .awaited, .alreadyApplied: nil
    }
  }
}
