import Raft

/// What a host does around a node, with nothing in its way: disks finish at once, and nothing is applied to.
extension RaftNode {
  /// Logs are compacted when they hold this many applied entries.
  private static let compactionLength = 1_024

  /// Proposes commands that the node must take.
  @inline(__always)
  mutating func take(_ commands: [[UInt8]]) {
    do {
      _ = try propose(contentsOf: commands)
    } catch {
      preconditionFailure("a proposal was refused: \(error)")
    }
  }

  /// Does what the node wants: writes are durable at once, messages are queued, entries are applied.
  @inline(__always)
  mutating func drain(into queue: inout MessageQueue, at now: Instant) {
    while !effects.writes.isEmpty {
      writesCompleted(through: effects.writes[0].sequence, at: now)
      effects.writes.remove(at: 0)
    }
    queue.append(moving: &effects.messages)
    // Nothing else is wanted of a host here, save that elections are events.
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
