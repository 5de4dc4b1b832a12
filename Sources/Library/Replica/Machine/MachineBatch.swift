import Raft

/// Commands for the hosted state machine that are consecutive in the log, and are applied with one call.
package struct MachineBatch: Sendable {
  private var clients: Set<ClientID> = []
  /// How many sessions the batch opens.
  fileprivate var newSessions = 0
  fileprivate var commands: [(client: ClientID, sequence: SequenceNumber, index: LogIndex)] = []
  fileprivate var bytes: [[UInt8]] = []

  /// The outcome of a command.
  package struct Outcome<Output: Sendable>: Sendable {
    /// The command's log index.
    package var index: LogIndex
    /// The client that sent it.
    package var client: ClientID
    /// Its sequence number.
    package var sequence: SequenceNumber
    /// The state machine's result.
    package var result: Output
  }

  package init() {}

  package var count: Int { commands.count }

  /// Adds a command, unless the batch already has one from the same client.
  fileprivate mutating func append(
    _ command: ReplicaCommand<some StateInput>, _ call: [UInt8], at index: LogIndex, opensSession: Bool
  ) -> Bool {
    guard command.client == .sessionless || clients.insert(command.client).inserted else { return false }
    if opensSession { newSessions += 1 }
    commands.append((command.client, command.sequence, index))
    bytes.append(call)
    return true
  }

  /// Removes all commands, keeping the capacity.
  package mutating func removeAll() {
    clients.removeAll(keepingCapacity: true)
    commands.removeAll(keepingCapacity: true)
    bytes.removeAll(keepingCapacity: true)
    newSessions = 0
  }
}

extension ReplicatedState {
  /// Adds a command to a batch; false if it must be applied separately, after the batch.
  ///
  /// A command must have the same effect in a batch as alone, because batch boundaries differ between replicas. So a
  /// batch has at most one command per client, no duplicates of executed commands, and no more new sessions than fit
  /// without an expiry.
  package func add(_ command: ReplicaCommand<Input>, at index: LogIndex, to batch: inout MachineBatch) -> Bool {
    guard let bytes = command.operation.batchedCommand, index > appliedIndex, !isSharded,
      case .fresh = sessions.admission(of: command.client, command.sequence)
    else { return false }
    let opensSession = command.client != .sessionless && !sessions.contains(command.client)
    guard !opensSession || sessions.count + batch.newSessions < sessions.capacity else { return false }
    return batch.append(command, bytes, at: index, opensSession: opensSession)
  }

  /// Applies a batch, and returns the commands' results in order.
  package mutating func apply(_ batch: MachineBatch) -> [MachineBatch.Outcome<Output>] {
    guard batch.count > 0, appliesBatches else { return [] }
    return zip(batch.commands, execute(batch: batch.bytes)).map { command, result in
      sessions.remember(command.client, command.sequence, result, at: command.index)
      appliedIndex = command.index
      return MachineBatch.Outcome(
        index: command.index, client: command.client, sequence: command.sequence, result: result)
    }
  }
}
