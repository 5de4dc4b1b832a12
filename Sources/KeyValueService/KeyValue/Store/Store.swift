import Raft

/// The replicated state machine: keys and values, and the sessions that make commands take effect exactly once
/// (Raft thesis, 6.3).
///
/// A store is a value. A copy taken is a consistent state of one moment that later commands do not change; the two
/// share their storage until one of them is written to. Two stores that applied the same commands at the same
/// positions are equal in every respect, expiry of sessions included.
///
/// A client's first command opens its session. Clients send commands with rising numbers, one at a time, and repeat
/// a command with its number until they have its result or give up on it. Commands of ``ClientID/sessionless`` open no
/// session and are executed as often as they are applied.
@usableFromInline
package struct Store: Sendable {
  /// The bounds, equal on all replicas.
  package let limits: StoreLimits
  /// The position of the last command that was applied.
  package internal(set) var appliedIndex: LogIndex
  var table: Table
  /// Where further tables come from.
  let tables: TableSource
  /// Collections, and when keys expire; nil until the first transaction.
  @usableFromInline var records: Records?
  var sessions: SessionTable
  /// The group's share of the keys; nil while it has all that it is asked for.
  @usableFromInline var shard: Shard?
  /// The keys that were there before the first command; nil when there were none.
  var prepared: PreparedState?
  /// The state machine of the library's user; nil in a group that replicates keys alone.
  @usableFromInline var machine: HostedMachine?
  /// The sum of the entries' hashes.
  var hashSum: UInt64 = 0

  /// A store to which no command was applied. Its keys are in a table of a source; the `prepared` ones exist from the
  /// start, on all replicas of a group alike, and so does the state machine that the store is to host.
  package init(
    limits: StoreLimits = StoreLimits(), in tables: TableSource = .memory, prepared: PreparedKeys? = nil,
    machine: InitialMachine? = nil
  ) {
    self.init(
      limits: limits, appliedIndex: .zero, watermark: SequenceNumber(0), in: tables, prepared: prepared,
      machine: machine)
  }

  init(
    limits: StoreLimits, appliedIndex: LogIndex, watermark: SequenceNumber, in tables: TableSource,
    prepared: PreparedKeys?, machine: InitialMachine?
  ) {
    self.limits = limits
    self.tables = tables
    self.prepared = prepared.map { PreparedState(keys: $0) }
    self.machine = machine.map { HostedMachine($0.machine) }
    table = Table(tables)
    self.appliedIndex = appliedIndex
    sessions = SessionTable(capacity: limits.sessions, watermark: watermark)
  }

  /// Why the store can no longer read or write its keys; nil while it can. From then on what it answers is worth nothing,
  /// and its server stops before it says so to anybody.
  package var failure: TableFailure? { table.failure ?? records?.failure }
  /// How many keys hold something.
  package var keyCount: Int { table.count + (prepared?.untouched ?? 0) + (records?.collectionCount ?? 0) }
  /// How many sessions are remembered.
  package var sessionCount: Int { sessions.count }
  /// The highest number that an expired session had reached; commands of unknown clients must be above it.
  package var expiryWatermark: SequenceNumber { sessions.watermark }

  /// Applies the command at a position of the log. Positions rise; those without a command are left out.
  package mutating func apply(_ command: Command, at index: LogIndex) -> ApplyOutcome {
    guard index > appliedIndex else { return .alreadyApplied(through: appliedIndex) }
    appliedIndex = index
    switch sessions.admission(of: command.client, command.sequence) {
    case .fresh:
      // Asked here, since `place(of:)` gets a copy of the whole store.
      if shard != nil {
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

  /// Applies an encoded command; throws, and leaves the state as it is, when the bytes are no command.
  package mutating func apply(_ bytes: [UInt8], at index: LogIndex) throws(CodingError) -> ApplyOutcome {
    apply(try Command(decoding: bytes), at: index)
  }

  #if Mutants
    /// Applies a command although it may have been applied before: a known-bad variant for checking the checkers.
    package mutating func applyRepeatedly(_ command: Command, at index: LogIndex) -> ApplyOutcome {
      guard index > appliedIndex else { return .alreadyApplied(through: appliedIndex) }
      appliedIndex = index
      let result = execute(command.operation)
      sessions.remember(command.client, command.sequence, result, at: index)
      return .executed(result)
    }
  #endif

  /// The value of a key in this state; nil when the key is absent.
  package func read(_ key: Key) -> Value? {
    if let value = table.value(of: key) { return value }
    return prepared == nil ? nil : preparedValue(of: key)
  }

  /// The length of a key's value in bytes; nil when the key is absent.
  func length(of key: Key) -> Int? {
    if let length = table.length(of: key) { return length }
    return prepared == nil ? nil : preparedLength(of: key)
  }

  /// What applying a command would answer without executing it; nil when it would be executed. A leader may answer
  /// a retry with it at once, since everything applied is committed.
  package func recall(_ client: ClientID, _ sequence: SequenceNumber) -> ApplyOutcome? {
    switch sessions.admission(of: client, sequence) {
    case .fresh: nil
    case .repeated(let result): .repeated(result)
    case .stale(let last): .stale(last: last)
    case .expired(let watermark): .sessionExpired(above: watermark)
    }
  }

  /// The keys that hold strings in order, each with its value. Sorts; meant for checks and not for the path of a request.
  package var sortedContents: [(key: Key, value: Value)] {
    if prepared == nil { return Array(IteratorSequence(table.inOrder())) }
    return sortedKeys { _ in true }.map { ($0, read($0) ?? []) }
  }
}
