import Raft

/// Exactly-once execution (Raft thesis, 6.3).
///
/// A client's first command opens its session. Clients send commands one at a time with increasing sequence numbers,
/// and a retry reuses the number. Commands of ``ClientID/sessionless`` open no session and are executed as often as
/// they are applied.
extension ReplicatedState {
  package var sessionCount: Int { sessions.count }
  /// The highest sequence number of any expired session; commands of unknown clients must be above it.
  package var expiryWatermark: SequenceNumber { sessions.watermark }

  /// Applies the command at a log index. Indices must increase; entries without a command are skipped.
  package mutating func apply(_ command: ReplicaCommand<Input>, at index: LogIndex) -> SessionOutcome<Self> {
    guard index > appliedIndex else { return .alreadyApplied(through: appliedIndex) }
    appliedIndex = index
    switch sessions.admission(of: command.client, command.sequence) {
    case .fresh:
      // Checked here, since `place(of:)` gets a copy of the whole state.
      if isSharded {
        switch place(of: command.operation) {
        case .here: break
        case .moved(let router): return .moved(router)
        case .awaited: return .awaited
        }
      }
      let result = execute(command.operation)
      sessions.remember(command.client, command.sequence, result, at: index)
      return .executed(result)
    case .repeated(let result):
      sessions.touch(command.client, at: index)
      return .repeated(result)
    case .stale(let last):
      return .stale(last: last)
    case .expired(let watermark):
      return .sessionExpired(above: watermark)
    }
  }

  /// Applies an encoded command. If it cannot be decoded, throws and leaves the state unchanged.
  package mutating func apply(_ bytes: [UInt8], at index: LogIndex) throws(CodingError) -> SessionOutcome<Self> {
    apply(try ReplicaCommand(decoding: bytes), at: index)
  }

  #if Mutants
    /// Applies a command without deduplication, for a mutant.
    package mutating func applyRepeatedly(_ command: ReplicaCommand<Input>, at index: LogIndex) -> SessionOutcome<Self>
    {
      guard index > appliedIndex else { return .alreadyApplied(through: appliedIndex) }
      appliedIndex = index
      let result = execute(command.operation)
      sessions.remember(command.client, command.sequence, result, at: index)
      return .executed(result)
    }
  #endif

  /// The outcome of a command that would not be executed if applied; nil if it would be executed. A leader may reply to
  /// a retry with it immediately, since everything applied is committed.
  package func recall(_ client: ClientID, _ sequence: SequenceNumber) -> SessionOutcome<Self>? {
    switch sessions.admission(of: client, sequence) {
    case .fresh: nil
    case .repeated(let result): .repeated(result)
    case .stale(let last): .stale(last: last)
    case .expired(let watermark): .sessionExpired(above: watermark)
    }
  }
}
