import NIOCore
import Raft
import RaftReplica
import RaftWire

/// The state of a member on its way to an administrator, a part at a time.
///
/// Each part is made when it is asked for, off-thread: what is held meanwhile is what the state shares with the
/// server, what the server has overwritten since, and one part.
final class StateCopy {
  /// The bytes of a part.
  static let partBytes = 1 << 20
  /// How long an administrator may take to ask for the next part; then the state is let go of.
  static let timeout = TimeAmount.seconds(60)

  /// The number of the request that waits for an answer; nil when none does.
  var waiting: UInt64?
  /// Where the answer to the read goes that says that the state is fresh enough.
  var slot: Int?
  /// The state, once it is fixed.
  var reading: StateReading?
  var offset: UInt64 = 0
  var timeout: Scheduled<Void>?
}

/// A state that is being read. Either the loop has it or the thread beside it, never both, hence the promise to the
/// compiler.
final class StateReading: @unchecked Sendable {
  let last: LogPosition
  private let state: FrozenState
  private var parts: SnapshotWriter

  init(_ state: FrozenState) {
    last = state.description.last
    self.state = state
    parts = state.parts(of: StateCopy.partBytes)
  }

  /// The next part; empty when those before were all, and nil when the keys could not be read.
  func next() -> [UInt8]? {
    let part = parts.next() ?? []
    return state.failure == nil ? part : nil
  }
}

/// Copies of the state, for backups.
extension AdminHandler {
  /// Gives an administrator the part of the state that begins at an offset; at zero the state is fixed first.
  func copyState(from offset: UInt64, answering id: UInt64, to connection: FrameConnection) {
    guard host.introduction.role.isMember else { return answer(.refused(.notInRole(host.introduction.role)), id, connection) }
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

  /// Asks this node's own server a question whose answer reflects everything that ended before: from then on its state does.
  private func beginCopy(answering id: UInt64, to connection: FrameConnection) {
    guard let slot = host.clients.addresses.add(.copy(connection)) else { return answer(.refused(.busy), id, connection) }
    let copy = StateCopy()
    (copy.waiting, copy.slot) = (id, slot)
    connection.copy = copy
    host.replica.readBarrier(SequenceNumber(id), for: host.clients.addresses.address(of: slot))
  }

  /// Fixes the state, now that the question is answered.
  func fixState(for connection: FrameConnection, isCurrent: Bool) {
    guard let copy = connection.copy, let id = copy.waiting, copy.reading == nil else { return }
    guard isCurrent, let state = host.replica.frozen else {
      endCopy(of: connection)
      let why = "it cannot confirm the commit index: it has no contact with a leader, or its file says `follower_reads: false`"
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

  /// Lets go of the state that a connection was given, if there is one.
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

  private func answer(_ answer: AdminAnswer, _ id: UInt64, _ connection: FrameConnection) {
    connection.outgoing.writeFrame(.adminReply(AdminReply(id: id, answer: answer)))
    host.clients.touch(connection)
  }
}
