import Glibc
import RaftNetns

/// A socket that stays in its host's namespace, whichever thread uses it.
final class HostSocket {
  static let port: UInt16 = 7_000
  let descriptor: Int32

  /// Binds a socket to a host's address, and listens if it is a stream socket.
  init(_ network: NamespaceNetwork, host: Int, _ kind: __socket_type) {
    descriptor = network.run(in: .host(host)) { socket(AF_INET, Int32(kind.rawValue), 0) }
    let isBound = Self.withAddress(of: host) { bind(descriptor, $0, $1) }
    precondition(isBound == 0, "a test's socket cannot be bound")
    if kind == SOCK_STREAM { listen(descriptor, 8) }
  }

  /// Connects from a host; nil if there is no response within `wait` milliseconds.
  init?(_ network: NamespaceNetwork, from host: Int, to other: Int, waitingMilliseconds wait: Int32) {
    let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
    descriptor = network.run(in: .host(host)) { socket(AF_INET, kind, 0) }
    _ = Self.withAddress(of: other) { connect(descriptor, $0, $1) }
    var poll = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
    guard Glibc.poll(&poll, 1, wait) == 1, poll.revents & Int16(POLLERR) == 0 else { return nil }
  }

  deinit { close(descriptor) }

  /// Sends a datagram; false if the kernel rejects it.
  @discardableResult
  func send(_ bytes: [UInt8], to host: Int) -> Bool {
    Self.withAddress(of: host) { address, size in
      sendto(descriptor, bytes, bytes.count, 0, address, size) == bytes.count
    }
  }

  /// The next datagram; nil if none arrives within `wait` milliseconds.
  func receive(waitingMilliseconds wait: Int32) -> [UInt8]? {
    var poll = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    guard Glibc.poll(&poll, 1, wait) == 1 else { return nil }
    var bytes = [UInt8](repeating: 0, count: 2_000)
    let count = recv(descriptor, &bytes, bytes.count, 0)
    return count >= 0 ? Array(bytes.prefix(count)) : nil
  }

  private static func withAddress<Result>(
    of host: Int, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result
  ) -> Result {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    inet_pton(AF_INET, NamespaceNetwork.address(ofHost: host), &address.sin_addr)
    return withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        body($0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
  }
}
