import NIOCore
import RaftKeyValueNode
import RaftNodeConfig
import RaftRuntime

/// The connection from a site's clients to one node.
final class LoadConnection {
  let known: KnownNode
  var connection: OutgoingConnection?
  var isReady = false
  var pause = Backoff()
  /// The queued frames, and their count.
  var outgoing = ByteBufferAllocator().buffer(capacity: 0)
  var frames = 0
  var isTouched = false

  /// The queue limit while a connection is being opened: the clients retry anyway.
  private static let limit = 4 << 20

  init(_ known: KnownNode) { self.known = known }

  /// Sends the queued frames if the connection is ready, and returns how much was sent.
  func flush() -> (frames: Int, bytes: Int) {
    isTouched = false
    let sent = (frames: frames, bytes: outgoing.readableBytes)
    guard sent.bytes > 0 else { return (0, 0) }
    guard isReady, let connection else {
      if sent.bytes > LoadConnection.limit { forget() }
      return (0, 0)
    }
    connection.send(outgoing)
    outgoing = ByteBufferAllocator().buffer(capacity: 0)
    frames = 0
    return sent
  }

  func forget() {
    outgoing.clear()
    frames = 0
  }
}
