import Raft

/// A minimal host for benchmarks: writes complete immediately, and there is no state machine.
extension RaftNode {
  /// Logs are compacted when they hold this many applied entries.
  private static let compactionLength = 1_024

  /// Proposes commands; traps if they are rejected.
  @inline(__always)
  mutating func take(_ commands: [[UInt8]]) {
    do {
      _ = try propose(contentsOf: commands)
    } catch {
      preconditionFailure("a proposal was refused: \(error)")
    }
  }

  /// Executes the node's effects: completes writes immediately, queues messages and marks entries as applied.
  @inline(__always)
  mutating func drain(into queue: inout MessageQueue, at now: Instant) {
    while !effects.writes.isEmpty {
      writesCompleted(through: effects.writes[0].sequence, at: now)
      effects.writes.remove(at: 0)
    }
    queue.append(moving: &effects.messages)
    // The only other effects here are election events.
    if !effects.events.isEmpty { effects.events.removeAll(keepingCapacity: true) }
    let applicable = applicableIndex
    if applicable > appliedIndex {
      applied(through: applicable, at: now)
      if applicable - firstIndex > RaftNode.compactionLength {
        compact(snapshotAt: applicable, keepingFrom: applicable.next)
      }
    }
  }
}
