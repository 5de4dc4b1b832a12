import DequeModule
import Raft

/// The commands that a simulated group applied last. Its replicas share the cache, on the simulation's thread, and so the memory
/// of their values.
package final class CommandCache<Input: StateInput>: Hashable, @unchecked Sendable {
  private struct Decoded {
    var term: Term
    var command: ReplicaCommand<Input>
    var cost: Int
  }

  /// Enough for replicas that lag by a round trip.
  private static var capacityBytes: Int { 16 << 20 }

  /// Consecutive commands, the newest at index `last`.
  private var decoded = Deque<Decoded>()
  private var last = LogIndex.zero
  private var lastBytes: [UInt8] = []
  private var cost = 0

  package init() {}

  @inline(never)
  func decode(_ bytes: [UInt8], at position: LogPosition) throws(CodingError) -> ReplicaCommand<Input> {
    guard position.index > last else {
      let place = decoded.count - 1 - (last - position.index)
      guard place >= 0, decoded[place].term == position.term else { return try ReplicaCommand(decoding: bytes) }
      return decoded[place].command
    }
    // The entries of a bundle are one array, which compares without reading it.
    let repeated = bytes == lastBytes ? decoded.last?.command : nil
    let command = if let repeated { repeated } else { try ReplicaCommand<Input>(decoding: bytes) }
    if position.index != last.next { (decoded, cost) = ([], 0) }
    let entry = Decoded(
      term: position.term, command: command, cost: MemoryLayout<Decoded>.stride + (repeated == nil ? bytes.count : 0))
    decoded.append(entry)
    (last, lastBytes, cost) = (position.index, bytes, cost + entry.cost)
    while cost > Self.capacityBytes { cost -= decoded.removeFirst().cost }
    return command
  }

  /// Caches are equal only to themselves.
  package static func == (left: CommandCache, right: CommandCache) -> Bool { left === right }

  package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

extension ReplicaCommand {
  /// Decodes the log entry at a position.
  @inline(__always)
  package init(decoding bytes: [UInt8], at position: LogPosition, cache: CommandCache<Input>?) throws(CodingError) {
    if let cache { self = try cache.decode(bytes, at: position) } else { try self.init(decoding: bytes) }
  }
}
