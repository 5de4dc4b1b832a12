import NIOCore
import Raft
import RaftReplica
import RaftWire

/// A member's state in transit to an administrator, one part at a time.
///
/// Each part is encoded on demand, off-thread. The copy holds only what the state shares with the server, what the
/// server has overwritten since, and one part.
final class StateCopy {
  /// The size of a part in bytes.
  static let partBytes = 1 << 20
  /// How long an administrator may take to request the next part before the state is released.
  static let timeout = TimeAmount.seconds(60)

  /// The ID of the pending request, if any.
  var waiting: UInt64?
  /// The reply address of the read that confirms that the state is fresh enough.
  var slot: Int?
  /// The state, once it is frozen.
  var reading: StateReading?
  var offset: UInt64 = 0
  var timeout: Scheduled<Void>?
}

/// A state that is being read. Either the event loop or the background thread owns it, never both, hence `@unchecked
/// Sendable`.
final class StateReading: @unchecked Sendable {
  let last: LogPosition
  private let state: FrozenState
  private var parts: SnapshotWriter

  init(_ state: FrozenState) {
    last = state.description.last
    self.state = state
    parts = state.parts(of: StateCopy.partBytes)
  }

  /// The next part; empty after the last one, and nil if the state could not be read.
  func next() -> [UInt8]? {
    let part = parts.next() ?? []
    return state.failure == nil ? part : nil
  }
}

/// Copies of the state, for backups.
extension AdminHandler {
  /// Sends an administrator the part of the state at an offset. Offset zero freezes the state first.
  func copyState(from offset: UInt64, answering id: UInt64, to connection: FrameConnection) {
    guard host.introduction.role.isMember else {
      return answer(.refused(.notInRole(host.introduction.role)), id, connection)
    }
    if offset == 0, connection.copy == nil { return beginCopy(answering: id, to: connection) }
    guard let copy = connection.copy, copy.waiting == nil, copy.reading != nil else {
      return answer(.refused(.busy), id, connection)
    }
    guard offset == copy.offset else {
      return answer(.refused(.notAllowed("the next part begins at \(copy.offset), not at \(offset)")), id, connection)
    }
    copy.waiting = id
    makePart(of: copy, for: connection)
  }

  /// Submits a linearizable read to this node's server: once it is served, the state reflects everything that completed
  /// before.
  private func beginCopy(answering id: UInt64, to connection: FrameConnection) {
    guard let slot = host.clients.addresses.add(.copy(connection)) else {
      return answer(.refused(.busy), id, connection)
    }
    let copy = StateCopy()
    (copy.waiting, copy.slot) = (id, slot)
    connection.copy = copy
    host.replica.readBarrier(SequenceNumber(id), for: host.clients.addresses.address(of: slot))
  }

  /// Freezes the state, now that the read has been served.
  func fixState(for connection: FrameConnection, isCurrent: Bool) {
    guard let copy = connection.copy, let id = copy.waiting, copy.reading == nil else { return }
    guard isCurrent, let state = host.replica.frozen else {
      endCopy(of: connection)
      let why =
        "it cannot confirm the commit index: it has no contact with a leader, is a witness, or its file says `follower_reads: false`"
      return answer(.refused(.notAllowed(why)), id, connection)
    }
    copy.reading = StateReading(state)
    makePart(of: copy, for: connection)
  }

  private func makePart(of copy: StateCopy, for connection: FrameConnection) {
    copy.timeout?.cancel()
    guard let reading = copy.reading else { return }
    host.storage.sideThread.run { [host] in
      let part = reading.next()
      host.loop.execute { self.send(part, of: reading, over: connection) }
    }
  }

  private func send(_ part: [UInt8]?, of reading: StateReading, over connection: FrameConnection) {
    guard !host.hasEnded, let copy = connection.copy, copy.reading === reading, let id = copy.waiting else { return }
    copy.waiting = nil
    guard let part else {
      endCopy(of: connection)
      return answer(.refused(.notAllowed("the node cannot read its state")), id, connection)
    }
    answer(.state(StatePart(last: reading.last, offset: copy.offset, bytes: part)), id, connection)
    copy.offset += UInt64(part.count)
    if part.isEmpty { return endCopy(of: connection) }
    copy.timeout = host.loop.scheduleTask(in: StateCopy.timeout) { connection.close() }
  }

  /// Releases the state that a connection was copying, if any.
  func endCopy(of connection: FrameConnection) {
    guard let copy = connection.copy else { return }
    connection.copy = nil
    copy.timeout?.cancel()
    if let slot = copy.slot { host.clients.addresses.remove(slot) }
    guard let reading = copy.reading else { return }
    var values: ContiguousArray<any Sendable> = [reading]
    copy.reading = nil
    host.storage.sideThread.discard(&values)
  }

  private func answer(_ answer: AdminResponse, _ id: UInt64, _ connection: FrameConnection) {
    connection.outgoing.writeFrame(.adminReply(AdminReply(id: id, answer: answer)))
    host.clients.touch(connection)
  }
}
