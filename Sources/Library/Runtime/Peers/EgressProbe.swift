import NIOCore
import Raft

/// Finds out whether a node's data is waiting for the network interface, so that state transfers can yield to it.
///
/// The kernel charges a socket for its packets until they have left the queueing discipline and the driver. Unlike unsent bytes,
/// that does not include data that waits for a slow peer or a congestion window.
package struct EgressProbe {
  /// The maximum number of sockets queried in one turn. If more are backlogged, any one of them reveals it.
  private static let mostWatched = 32
  /// A bare TCP acknowledgement is charged less than this.
  private static let leastPacketBytes: UInt32 = 256

  /// Whether sockets are watched, which costs system calls.
  var isActive = false {
    didSet { if !isActive, !watched.isEmpty { watched.removeAll() } }
  }
  private var bytesSent = 0
  /// The sockets that were written to since their queue was last seen empty.
  private var watched: ContiguousArray<any Channel> = []

  /// Records bytes that were handed to a socket.
  @inline(__always)
  package mutating func recordWrite(of bytes: Int, to channel: @autoclosure () -> any Channel) {
    bytesSent &+= bytes
    if isActive { watch(channel()) }
  }

  mutating func status() -> EgressStatus {
    while let channel = watched.last, !Self.hasQueuedPackets(channel) { watched.removeLast() }
    return EgressStatus(isBusy: !watched.isEmpty, bytesSent: bytesSent)
  }

  private mutating func watch(_ channel: any Channel) {
    if watched.count < Self.mostWatched, !watched.contains(where: { $0 === channel }) { watched.append(channel) }
  }

  /// False for a channel that is closed or is not a socket.
  private static func hasQueuedPackets(_ channel: any Channel) -> Bool {
    SocketMemory(of: channel)?.queuedForInterface ?? 0 >= leastPacketBytes
  }
}
