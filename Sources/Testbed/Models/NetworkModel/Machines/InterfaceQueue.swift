import DequeModule
import Raft

/// The messages that wait for a network interface, queued as Linux queues them.
///
/// All connections feed one FIFO, but each may have only ``connectionQuota`` bytes in it (TCP Small Queues); the rest waits in
/// its socket. So backlogged connections share the interface equally, and a message on an idle connection waits for one quota
/// of each. Urgent messages go to the front.
package struct InterfaceQueue<Payload> {
  /// Two TSO packets of 64 KiB, which is what Linux allows a connection on a short path.
  package static var connectionQuota: Int { 128 << 10 }
  /// Longer messages are cut into parts, by default of this size, which are not interrupted.
  package static var partBytes: Int { 16 << 10 }

  /// A message, or a part of one.
  package struct Part {
    /// The message, if this is its last part.
    package var payload: Payload?
    package var bytes: Int
    /// When the sender has it ready.
    package var ready: Instant
    /// Nil for an urgent message.
    fileprivate var connection: Int?
  }

  private struct Connection {
    var queuedBytes = 0
    var unqueued = Deque<Part>()
    /// Of both.
    var waitingBytes = 0
  }

  private var urgent = Deque<Part>()
  private var fifo = Deque<Part>()
  private var connections: [Int: Connection] = [:]
  /// The most recently dequeued part. It counts against its connection's quota until the next one is dequeued.
  private var leaving: (connection: Int, bytes: Int)?
  /// The bytes of the parts that were not removed yet.
  package private(set) var waitingBytes = 0

  private let partBytes: Int

  /// Larger parts are cheaper to simulate, and hold up urgent messages for longer.
  package init(partBytes: Int = Self.partBytes) { self.partBytes = partBytes }

  package var isEmpty: Bool { waitingBytes == 0 }

  /// At most how many bytes leave before a new message on a connection does; without one, all that wait.
  package func bytesAhead(on connection: Int?) -> Int {
    guard let connection else { return waitingBytes }
    return min(waitingBytes, max(Self.connectionQuota, connections[connection]?.waitingBytes ?? 0) * connections.count)
  }

  /// Queues a message on a connection, which is identified by an arbitrary integer.
  package mutating func append(
    _ payload: consuming Payload, bytes: Int, connection: Int, isUrgent: Bool, ready: Instant
  ) {
    let message = Part(payload: payload, bytes: max(1, bytes), ready: ready, connection: isUrgent ? nil : connection)
    waitingBytes += message.bytes
    guard !isUrgent else { return urgent.append(message) }
    Self.admit(message, of: &connections[connection, default: Connection()], to: &fifo, partBytes: partBytes)
  }

  /// Removes the part that leaves next, once the interface is `free` of the last one.
  package mutating func popNext(after free: Instant) -> Part? {
    if let (connection, bytes) = leaving.take(), let index = connections.index(forKey: connection) {
      connections.values[index].queuedBytes -= bytes
      connections.values[index].waitingBytes -= bytes
      Self.admit(nil, of: &connections.values[index], to: &fifo, partBytes: partBytes)
      if connections.values[index].queuedBytes == 0 { connections.remove(at: index) }
    }
    let isUrgentFirst = !urgent.isEmpty && (fifo.isEmpty || urgent[0].ready <= max(fifo[0].ready, free))
    guard let part = isUrgentFirst ? urgent.popFirst() : fifo.popFirst() else { return nil }
    waitingBytes -= part.bytes
    leaving = part.connection.map { ($0, part.bytes) }
    return part
  }

  /// Drops the queued messages of a closed connection, except urgent ones.
  package mutating func removeAll(of connection: Int) {
    guard let closed = connections.removeValue(forKey: connection) else { return }
    for part in closed.unqueued + fifo.filter({ $0.connection == connection }) { waitingBytes -= part.bytes }
    fifo.removeAll { $0.connection == connection }
    if leaving?.connection == connection { leaving = nil }
  }

  /// Moves a connection's messages to the FIFO as far as its quota allows, a `new` one last.
  private static func admit(
    _ new: consuming Part?, of connection: inout Connection, to fifo: inout Deque<Part>, partBytes: Int
  ) {
    if let new {
      connection.waitingBytes += new.bytes
      if connection.unqueued.isEmpty, connection.queuedBytes < connectionQuota, new.bytes <= partBytes {
        connection.queuedBytes += new.bytes
        return fifo.append(new)
      }
      connection.unqueued.append(new)
    }
    while connection.queuedBytes < connectionQuota, !connection.unqueued.isEmpty {
      if connection.unqueued[0].bytes > partBytes {
        connection.unqueued[0].bytes -= partBytes
        connection.queuedBytes += partBytes
        fifo.append(
          Part(bytes: partBytes, ready: connection.unqueued[0].ready, connection: connection.unqueued[0].connection))
      } else {
        connection.queuedBytes += connection.unqueued[0].bytes
        fifo.append(connection.unqueued.removeFirst())
      }
    }
  }
}

extension InterfaceQueue.Part: Sendable where Payload: Sendable {}
