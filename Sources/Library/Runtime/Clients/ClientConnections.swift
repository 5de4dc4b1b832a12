import RaftReplica

/// A client's connection that a service handles in a protocol of its own.
package protocol ClientConnection: AnyObject {
  /// Whether it is to be flushed at the end of the turn.
  var isTouched: Bool { get set }
  func flush()
  func close()
}

/// The client connections, and those among them that have output in this turn.
package final class ClientConnections {
  private unowned let host: NodeHost
  package var addresses = ClientAddressTable()
  private var touchedFrames: ContiguousArray<FrameConnection> = []
  private var touchedClients: ContiguousArray<any ClientConnection> = []

  init(host: NodeHost) { self.host = host }

  /// Schedules a connection to be flushed at the end of the turn.
  package func touch(_ connection: FrameConnection) {
    guard !connection.isTouched else { return }
    connection.isTouched = true
    touchedFrames.append(connection)
    host.turns.scheduleFlush()
  }

  /// Schedules a client to be flushed at the end of the turn.
  package func touch(_ client: some ClientConnection) {
    guard !client.isTouched else { return }
    client.isTouched = true
    touchedClients.append(client)
    host.turns.scheduleFlush()
  }

  func flush() {
    let peers: PeerNetwork = host.peers
    // A client that resumes reading may send a request that is forwarded.
    repeat {
      // First, so that other nodes work while clients get their replies.
      peers.flushTouched()
      while let client = touchedClients.popLast() { client.flush() }
      peers.flushTouched()
      while let connection = touchedFrames.popLast() { connection.flush() }
    } while !touchedClients.isEmpty
  }
}
