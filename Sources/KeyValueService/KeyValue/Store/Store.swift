import Raft

/// The state of the key-value service: keys with their values and collections.
@usableFromInline
package struct Store: Sendable {
  /// The bounds, equal on all replicas.
  package let limits: StoreLimits
  /// The position of the last command that was applied.
  package var appliedIndex: LogIndex
  var table: Table
  /// Where further tables come from.
  let tables: TableSource
  /// Collections, and when keys expire; nil until the first transaction.
  @usableFromInline var records: Records?
  package var sessions: SessionTable<OperationResult>
  /// The group's share of the keys; nil while it has all that it is asked for.
  @usableFromInline var shard: Shard?
  /// The keys that were there before the first command; nil when there were none.
  var prepared: PreparedState?
  /// The state machine under test in a simulation of `RaftTesting`; nil otherwise.
  var machine: HostedMachine?
  /// The sum of the entries' hashes.
  var hashSum: UInt64 = 0

  /// A store to which no command was applied. Its keys are in a table of a source; the `prepared` ones exist from the
  /// start, on all replicas of a group alike, and so does the state machine that the store is to host.
  package init(
    limits: StoreLimits = StoreLimits(), in tables: TableSource = .memory, prepared: PreparedKeys? = nil,
    machine: InitialMachine? = nil
  ) {
    self.limits = limits
    self.tables = tables
    self.prepared = prepared.map { PreparedState(keys: $0) }
    self.machine = machine.map { HostedMachine($0.machine) }
    table = Table(tables)
    appliedIndex = .zero
    sessions = SessionTable(capacity: limits.sessions)
  }

  /// Why the store can no longer read or write its keys; nil while it can. Its results are invalid from then on,
  /// and its server stops before it sends any of them.
  package var failure: StateFailure? { table.failure ?? records?.failure }
  /// How many keys hold something.
  package var keyCount: Int { table.count + (prepared?.untouched ?? 0) + (records?.collectionCount ?? 0) }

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

  /// The keys that hold strings in order, each with its value. Sorts; meant for checks and not for the path of a request.
  package var sortedContents: [(key: Key, value: Value)] {
    if prepared == nil { return Array(IteratorSequence(table.inOrder())) }
    return sortedKeys { _ in true }.map { ($0, read($0) ?? []) }
  }
}
