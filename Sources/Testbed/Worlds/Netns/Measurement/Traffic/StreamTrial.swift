import Glibc
import Raft
import RaftBase
import Synchronization

/// Saturates a TCP connection and measures its throughput.
enum StreamTrial {
  /// The size of a full packet, and of its payload; the rest is IP and TCP headers with the timestamp option.
  private static let packetBytes = 1_500.0
  private static let payloadBytes = 1_448.0

  /// The throughput of one connection after `startUp`, in bits per second including packet headers.
  static func run(
    _ network: NamespaceNetwork, from: Int, to: Int, startUp: TimeSpan, length: TimeSpan
  ) throws(MeasurementFailure) -> Double {
    let listener = try HostSocket(network, host: to, SOCK_STREAM)
    try listener.listen(on: to, SOCK_STREAM)
    let client = try HostSocket(network, host: from, SOCK_STREAM)
    try client.connect(to: to)
    let server = accept(listener.descriptor, nil, nil)
    guard server >= 0 else { throw .system("a connection cannot be accepted") }
    HostSocket.limitWaits(server)
    let source = client.descriptor
    let sender = try MeasurementFailure.thread {
      let bytes = [UInt8](repeating: 7, count: 65_536)
      // Sends until the peer closes, which causes an error instead of SIGPIPE.
      while send(source, bytes, bytes.count, Int32(MSG_NOSIGNAL)) > 0 {}
    }
    let clock = ContinuousClock()
    let start = clock.now
    var bytes = [UInt8](repeating: 0, count: 262_144)
    var (counted, began) = (0, start)
    while clock.now - start < .nanoseconds((startUp + length).nanoseconds) {
      let count = recv(server, &bytes, bytes.count, 0)
      guard count > 0 else { break }
      if clock.now - start < .nanoseconds(startUp.nanoseconds) {
        (counted, began) = (0, clock.now)
      } else {
        counted += count
      }
    }
    let seconds =
      Double((clock.now - began).components.attoseconds) / 1e18 + Double((clock.now - began).components.seconds)
    // Closing with unread data resets the connection.
    close(server)
    shutdown(source, Int32(SHUT_RDWR))
    sender.join()
    return Double(counted) * 8 * packetBytes / payloadBytes / seconds
  }
}
