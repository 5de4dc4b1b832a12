import Raft

/// The state that a replica keeps: ``MachineState`` for an application's own state machine, or the key-value service's
/// store.
///
/// A conforming type executes operations, and encodes its sections of a snapshot. The replica adds exactly-once
/// sessions and the snapshot framing. A state is a value: later commands do not change a copy, and two states that
/// applied the same commands at the same indexes are equal, session expiry included.
package protocol ReplicatedState: Sendable {
  associatedtype Input: StateInput
  associatedtype Output: StateOutput
  associatedtype Setup: StateSetup
  associatedtype Restorer: SectionRestorer where Restorer.State == Self
  /// In a sharded state, tells clients which group owns which data.
  associatedtype Router: Hashable & Sendable = Never
  /// The reply to a request that moves shards.
  associatedtype ShardReply: Hashable & Sendable = Never

  /// The state before the first command.
  init(_ setup: Setup)

  var limits: StoreLimits { get }
  /// The index of the last command that was applied.
  var appliedIndex: LogIndex { get set }
  var sessions: SessionTable<Output> { get set }

  /// Executes an operation that the sessions have admitted.
  mutating func execute(_ operation: Input) -> Output
  func answer(_ query: Input.Read) -> Output
  /// Starts to load into the CPU cache what a query will read.
  func prefetch(_ query: Input.Read)
  /// Why the state can no longer be read or written; nil while it can. The server stops before it replies from a failed state.
  var failure: StateFailure? { get }

  // MARK: Snapshots

  /// The snapshot's contents other than the sessions. May be slow: it is called on the encoding thread.
  var snapshotLayout: SnapshotLayout { get }
  /// The size of a snapshot, for simulations that do not encode it.
  var estimatedSnapshotBytes: Int { get }
  /// The part of that size that is known without encoding anything.
  var knownSnapshotBytes: Int { get }

  // MARK: Batches

  /// Whether consecutive operations with a ``StateInput/batchedCommand`` go to ``execute(batch:)`` together.
  var appliesBatches: Bool { get }
  mutating func execute(batch: [[UInt8]]) -> [Output]

  // MARK: Read leases

  /// Whether a connection may send a read before the reply to its last one, and expects them to be served in order.
  static var pipelinesReads: Bool { get }
  /// Adds the keys that an operation may change in any state.
  func addFootprint(of operation: Input, to footprint: inout Footprint)
  /// Adds the keys that a query may read in any state, and the clock if one of them has an expiry in this one.
  func addFootprint(ofQuery query: Input.Read, to footprint: inout Footprint)

  // MARK: Sharding

  /// Whether this group has only a part of the state. If not, `place(of:)` is never called.
  var isSharded: Bool { get }
  func place(of operation: Input) -> ShardLocation<Router>
  func place(of query: Input.Read) -> ShardLocation<Router>
  /// Applies an entry that is not a client command; nil if it does not move shards either.
  mutating func applyShardEntry(_ bytes: [UInt8], at index: LogIndex) -> (reply: ShardReply, operations: Int)?

  // MARK: Timed operations

  /// Whether a timed operation was applied; see ``StateInput/isTimed``.
  var isTimed: Bool { get }
  /// Prepares a timed operation for the leader's log.
  static func stamp(_ operation: inout Input, unixMilliseconds: Int64)
  /// When something in the state expires next, in Unix milliseconds.
  var nextExpiry: Int64? { get }
  /// An operation that only advances the state's clock.
  static func tick(to unixMilliseconds: Int64) -> Input?
}

extension ReplicatedState {
  package func prefetch(_ query: Input.Read) {}
  package var failure: StateFailure? { nil }
  package var estimatedSnapshotBytes: Int { snapshot().reduce(0) { $0 + $1.count } }
  package var knownSnapshotBytes: Int { 0 }
  package var isSharded: Bool { false }
  package func place(of operation: Input) -> ShardLocation<Router> { .here }
  package func place(of query: Input.Read) -> ShardLocation<Router> { .here }
  package mutating func applyShardEntry(_ bytes: [UInt8], at index: LogIndex) -> (reply: ShardReply, operations: Int)? {
    nil
  }
  package var isTimed: Bool { false }
  package static func stamp(_ operation: inout Input, unixMilliseconds: Int64) {}
  package var nextExpiry: Int64? { nil }
  package static func tick(to unixMilliseconds: Int64) -> Input? { nil }
}

/// An operation on a ``ReplicatedState``, and its encoding in the log.
package protocol StateInput: Hashable, Sendable {
  /// The query of a read-only operation.
  associatedtype Read: Sendable

  /// A cheap read: once it is served linearizably, the state reflects everything that completed before.
  static var barrier: Self { get }
  /// Nil if the operation may change the state.
  var query: Read? { get }
  var isRead: Bool { get }
  /// How many lookups a query takes beyond the first.
  static func additionalLookups(of query: Read) -> Int
  /// The command for a ``StateMachine``, if that is what the operation is.
  var batchedCommand: [UInt8]? { get }
  /// Whether the operation needs the leader's wall clock.
  var isTimed: Bool { get }

  var tag: UInt8 { get }
  static func isKnown(tag: UInt8) -> Bool
  /// The number of bytes that `write(to:)` writes.
  var encodedSize: Int { get }
  func write(to writer: inout ByteWriter)
  init(tag: UInt8, from reader: inout ByteReader) throws(CodingError)
}

/// The result of an operation, which sessions remember and snapshots store.
package protocol StateOutput: Hashable, Sendable {
  func write(to writer: inout ByteWriter)
  init(from reader: inout ByteReader) throws(CodingError)
  func digest(into hash: inout StableHash)
}

/// What a state is created from; the same on all replicas, except for where it is kept.
package protocol StateSetup: Hashable, Sendable {
  var limits: StoreLimits { get }
  /// Whether the state can have a ``ReplicatedState/failure``.
  var mayFail: Bool { get }
  /// The setup for an observer, which has no disk.
  var inMemory: Self { get }
}

/// The location of an operation's data in a sharded state.
package enum ShardLocation<Router: Hashable & Sendable>: Hashable, Sendable {
  /// In this group.
  case here
  /// In another group, by this routing.
  case moved(Router)
  /// In this group, once its migration from the previous owner completes.
  case awaited
}

/// Why a state can no longer be read or written.
package struct StateFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// Where the state is kept, and what went wrong there.
  package let description: String

  package init(_ description: String) { self.description = description }
}
