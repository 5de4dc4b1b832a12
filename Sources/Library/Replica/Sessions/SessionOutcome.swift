import Raft

/// The outcome of applying a command.
package enum SessionOutcome<State: ReplicatedState>: Hashable, Sendable {
  /// It was executed now, with this result.
  case executed(State.Output)
  /// It had been executed before, with this result; nothing was done now.
  case repeated(State.Output)
  /// Not executed: the session has moved on to a higher number, so the client no longer waits for this one. Whether
  /// an earlier attempt was executed is not remembered.
  case stale(last: SequenceNumber)
  /// Not executed: the state does not know the session, and sessions that expired had reached this number, so that an
  /// earlier attempt may have been executed. A command with a higher number opens the session anew.
  case sessionExpired(above: SequenceNumber)
  /// Not executed: another group owns the data, by this routing.
  case moved(State.Router)
  /// Not executed: the data has not yet arrived from its previous group.
  case awaited
  /// Not executed: the state already contains this log index.
  case alreadyApplied(through: LogIndex)

  /// The result that the client is to have; nil when there is none.
  package var result: State.Output? {
    switch self {
    case .executed(let result), .repeated(let result): result
    case .stale, .sessionExpired, .moved, .awaited, .alreadyApplied: nil
    }
  }
}
