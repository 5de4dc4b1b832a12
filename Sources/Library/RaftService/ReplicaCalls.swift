import Raft
import RaftReplica
import RaftRuntime
import RaftWire
import Synchronization

/// The part of a replica that does not depend on the state machine's type, so that it is compiled once and needs no
/// generic dispatch for each call.
final class ReplicaCalls: Sendable {
  /// The node's life-cycle phase.
  enum Stage {
    case starting
    case running(RunningNode)
    case ended(ReplicaError)
  }

  private let groups: Int
  private let metrics: ReplicaMetrics?
  private let stage = Mutex(Stage.starting)
  private let client = LocalClient()
  private let sessions = SessionPool()

  init(groups: Int, _ metrics: ReplicaMetrics?) {
    self.groups = groups
    self.metrics = metrics
  }

  /// Records the node's life-cycle phase.
  func enter(_ new: Stage) { stage.withLock { $0 = new } }

  // MARK: The node

  /// Waits until the node is running, and returns it.
  func running(_ attempt: inout Attempt) async throws(ReplicaError) -> RunningNode {
    while true {
      if let node = try node(attempt) { return node }
      try await attempt.pause()
    }
  }

  /// The node, if it runs; nil while it is starting.
  private func node(_ attempt: borrowing Attempt) throws(ReplicaError) -> RunningNode? {
    let error: ReplicaError
    switch stage.withLock({ $0 }) {
    case .starting: return nil
    case .running(let node): return node
    case .ended(let end): error = end
    }
    throw ReplicaError(error.reason, mayHaveHappened: attempt.mayHaveHappened)
  }

  /// Rejects an unknown group.
  func check(_ group: GroupID) throws(ReplicaError) {
    guard group.rawValue < groups else {
      throw .configuration("found group \(group), expected one from g0 to g\(groups - 1)")
    }
  }

  // MARK: Commands and queries

  /// Applies a command exactly once.
  func submit(_ command: [UInt8], in group: GroupID, within limit: Duration) async throws(ReplicaError) -> [UInt8] {
    guard let metrics else { return try await apply(command, in: group, within: limit) }
    return try await metrics.submits.measure { () async throws(ReplicaError) in
      try await apply(command, in: group, within: limit)
    }
  }

  private func apply(
    _ command: [UInt8], in group: GroupID, within limit: Duration
  ) async throws(ReplicaError) -> [UInt8] {
    var attempt = Attempt(limit)
    try check(group)
    try attempt.check(size: command.count)
    var session = sessions.take()
    defer { sessions.give(back: session) }
    session.sequence += 1
    while true {
      let node = if let node = try node(attempt) { node } else { try await running(&attempt) }
      let request = MachineRequest(
        client: ClientID(session.client), sequence: SequenceNumber(session.sequence),
        operation: MachineOperation(.submit(command)), consistency: .linearizable)
      let answer = await client.execute(request, in: group, on: node, within: try attempt.replyTimeout())
      if case .answered(.sessionExpired(let last)) = answer, !attempt.mayHaveHappened {
        // Nothing was executed under this sequence number: the session restarts above all expired ones.
        session.sequence = max(session.sequence, last.rawValue) + 1
        continue
      }
      if let result = try attempt.result(of: answer) { return result }
      try await attempt.pause()
    }
  }

  /// Runs a query.
  func read(
    _ query: [UInt8], in group: GroupID, _ freshness: Freshness, within limit: Duration
  ) async throws(ReplicaError) -> [UInt8] {
    guard let metrics else { return try await answer(query, in: group, freshness, within: limit) }
    return try await metrics.reads.measure { () async throws(ReplicaError) in
      try await answer(query, in: group, freshness, within: limit)
    }
  }

  private func answer(
    _ query: [UInt8], in group: GroupID, _ freshness: Freshness, within limit: Duration
  ) async throws(ReplicaError) -> [UInt8] {
    var attempt = Attempt(limit)
    try check(group)
    try attempt.check(size: query.count)
    let consistency: ReadConsistency =
      switch freshness {
      case .linearizable: .linearizable
      case .bounded: .bounded
      case .local: .local
      }
    while true {
      let node = if let node = try node(attempt) { node } else { try await running(&attempt) }
      let request = MachineRequest(sessionless: MachineOperation(.ask(query)), consistency: consistency)
      let answer = await client.execute(request, in: group, on: node, within: try attempt.replyTimeout())
      do throws(ReplicaError) {
        if let result = try attempt.result(of: answer) { return result }
      } catch {
        throw ReplicaError(error.reason)
      }
      attempt.mayHaveHappened = false
      try await attempt.pause()
    }
  }
}
