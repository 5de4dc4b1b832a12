import Glibc
import PacketIntrinsics

/// A socket that stays in its host's namespace, whichever thread uses it.
final class HostSocket: Sendable {
  private static let port: UInt16 = 7_700

  let descriptor: Int32

  /// Creates a socket in a host's namespace.
  init(_ network: NamespaceNetwork, host: Int, _ kind: __socket_type) throws(MeasurementFailure) {
    descriptor = network.run(in: .host(host)) {
      socket(AF_INET, Int32(kind.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    }
    guard descriptor >= 0 else { throw .system("a socket cannot be made") }
    Self.limitWaits(descriptor)
  }

  deinit { close(descriptor) }

  /// Sets a ten-second timeout for sends and receives, in case the switch has exited.
  static func limitWaits(_ descriptor: Int32) {
    var limit = timeval(tv_sec: 10, tv_usec: 0)
    for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
      setsockopt(descriptor, SOL_SOCKET, option, &limit, socklen_t(MemoryLayout<timeval>.size))
    }
  }

  /// Binds to the host's address, and starts receiving timestamped datagrams or listening for connections.
  func listen(on host: Int, _ kind: __socket_type) throws(MeasurementFailure) {
    // A large buffer, so that nothing is dropped while the reader waits for a CPU.
    var bytes: Int32 = 8 << 20
    setsockopt(descriptor, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, socklen_t(MemoryLayout<Int32>.size))
    guard Self.withAddress(of: host, { bind(descriptor, $0, $1) }) == 0,
      kind == SOCK_DGRAM ? datagrams_stamp(descriptor) == 0 : Glibc.listen(descriptor, 1) == 0
    else { throw .system("a socket of host \(host) cannot listen") }
  }

  /// Sends to a host's socket.
  @inline(__always)
  func send(_ bytes: UnsafeRawBufferPointer, to host: Int) {
    Self.withAddress(of: host) { _ = sendto(descriptor, bytes.baseAddress, bytes.count, 0, $0, $1) }
  }

  /// Makes a connection to a host's socket.
  func connect(to host: Int) throws(MeasurementFailure) {
    guard Self.withAddress(of: host, { Glibc.connect(descriptor, $0, $1) }) == 0 else {
      throw .system("no connection to host \(host) can be made")
    }
  }

  @inline(__always)
  private static func withAddress<Result>(
    of host: Int, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result
  ) -> Result {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(10 << 24 | 77 << 16 | host).bigEndian
    return withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        body($0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
  }
}
