import Raft
// The store's API is made of the replica's types.
@_exported import RaftReplica

// The library's types, with a ``Store`` as their state.
package typealias ObserverServer = ReplicaObserver<Store>
package typealias SecretaryServer = ReplicaSecretary<Store>
package typealias MultiGroupServer = ReplicaGroups<Store>
package typealias MultiGroupEffects = ReplicaGroupEffects<Store>
package typealias ServerProcess = ReplicaProcess<Store>
package typealias ServerEffects = ReplicaEffects<Store>
package typealias ServerSettings = ReplicaSettings<Store>
package typealias ClientRequest = ReplicaRequest<Store>
package typealias ClientReply = ReplicaReply<Store>
package typealias Command = ReplicaCommand<Operation>
package typealias SnapshotRestorer = StateRestorer<Store>

extension Store: ReplicatedState {
  package typealias Input = Operation
  package typealias Output = OperationResult
  package typealias Restorer = StoreRestorer
  package typealias Router = KeyRouter
  package typealias ShardReply = ShardResponse

  package init(_ setup: StoreSetup) {
    self.init(limits: setup.limits, in: setup.tables, prepared: setup.prepared, machine: setup.machine)
    hashes = setup.hashes
  }

  @inlinable
  package var isTimed: Bool { hasTransactions }

  package static func stamp(_ operation: inout Operation, unixMilliseconds: Int64) {
    guard case .transaction(var transaction) = operation else { return }
    transaction.time = unixMilliseconds
    operation = .transaction(transaction)
  }

  package static func tick(to unixMilliseconds: Int64) -> Operation? { .transaction(.passing(to: unixMilliseconds)) }
}

extension Operation: StateInput {
  package static var barrier: Operation { .get(Key([])) }

  @inlinable
  package static func additionalLookups(of query: Query) -> Int {
    if case .values(let keys) = query { keys.count - 1 } else { 0 }
  }

  @inlinable
  package var batchedCommand: [UInt8]? { if case .machine(.submit(let command)) = self { command } else { nil } }

  @inlinable
  package var isTimed: Bool { if case .transaction = self { true } else { false } }
}

/// What a store is created from.
package struct StoreSetup: StateSetup {
  package var limits = StoreLimits()
  /// Where the keys are kept.
  package var tables = TableSource.memory
  /// The keys that exist before the first entry of the log. For simulations, whose nodes all know them.
  package var prepared: PreparedKeys?
  /// The state machine under test, for `RaftTesting`.
  package var machine: InitialMachine?
  /// For simulations, whose replicas share their values.
  package var hashes: EntryHashCache?

  package var mayFail: Bool { tables.mayFail }
  package var inMemory: StoreSetup { StoreSetup(limits: limits, prepared: prepared, machine: machine, hashes: hashes) }
}

extension StoreSetup {
  /// A store in memory with the default limits.
  package static var standard: StoreSetup { StoreSetup() }
}

extension ServerSettings {
  /// The documented defaults.
  package init() { self.init(StoreSetup()) }
}
