import Foundation
import RaftBase

/// A listening socket on a free loopback port, so that browsers can connect before the server starts.
///
/// The socket survives `exec`, and keeps listening in the network namespace in which it was created.
struct LoopbackListener {
  /// The environment variable that passes the descriptor across `exec`.
  private static let variable = "ERAFT_WATCH_SOCKET"

  /// The open socket.
  let descriptor: Int32
  let port: UInt16

  /// Adopts the socket inherited across `exec`, or else creates one.
  init() throws(SystemError) {
    if let inherited = getenv(Self.variable).flatMap({ Int32(String(cString: $0)) }),
      let port = Self.port(of: inherited)
    {
      (descriptor, self.port) = (inherited, port)
      return
    }
    let made = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    guard made >= 0 else { throw SystemError("cannot create a socket") }
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    let isBound = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(made, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
      }
    }
    guard isBound, listen(made, 16) == 0, let port = Self.port(of: made) else {
      let error = SystemError("cannot listen on loopback")
      close(made)
      throw error
    }
    (descriptor, self.port) = (made, port)
    setenv(Self.variable, "\(made)", 1)
  }

  /// Closes this process's descriptor, leaving the socket to a child process that has inherited it.
  func handOver() {
    unsetenv(Self.variable)
    close(descriptor)
  }

  /// The port to which a descriptor is bound; nil if it is not an IPv4 socket.
  private static func port(of descriptor: Int32) -> UInt16? {
    var address = sockaddr_in()
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isSocket = withUnsafeMutablePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &length) == 0 }
    }
    return isSocket && address.sin_family == AF_INET ? UInt16(bigEndian: address.sin_port) : nil
  }
}
