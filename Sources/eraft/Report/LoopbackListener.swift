import Foundation
import RaftBase

/// A listening socket on a free loopback port, so that browsers can connect before the server starts.
///
/// It stays with this process when that goes on as another program, and then still listens in the network in which it was made.
struct LoopbackListener {
  /// How the next program in this process finds it.
  private static let variable = "ERAFT_WATCH_SOCKET"

  /// The open socket.
  let descriptor: Int32
  /// Where it listens.
  let port: UInt16

  /// Takes over the one that this process had before it became this program, or else makes one.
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

  /// Leaves it to a program that was started meanwhile.
  func handOver() {
    unsetenv(Self.variable)
    close(descriptor)
  }

  /// The port at which a descriptor listens; nil when it is no socket that does.
  private static func port(of descriptor: Int32) -> UInt16? {
    var address = sockaddr_in()
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isSocket = withUnsafeMutablePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &length) == 0 }
    }
    return isSocket && address.sin_family == AF_INET ? UInt16(bigEndian: address.sin_port) : nil
  }
}
