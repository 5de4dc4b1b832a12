import Glibc
import Raft

/// Close-on-exec TCP sockets; hosts are numeric addresses.
package enum TCPSocket {
  /// A socket that is bound to a port exclusively.
  package static func bound(to host: String, port: UInt16) throws(SystemError) -> Int32 {
    try open(host, port) { descriptor, address, length in bind(descriptor, address, length) == 0 }
  }

  /// Closes a socket that never listened, so that a ``listener(at:_:)`` can bind its port immediately. `close` alone is
  /// not enough: a child that another thread is spawning holds copies of all descriptors until it calls exec.
  package static func closeForReuse(_ descriptor: Int32) {
    set(SO_REUSEADDR, at: SOL_SOCKET, of: descriptor, to: true)
    close(descriptor)
  }

  /// A listening socket, at an address that connections of an earlier listener may still occupy.
  package static func listener(at address: UnsafePointer<sockaddr>, _ length: socklen_t) throws(SystemError) -> Int32 {
    try open(Int32(address.pointee.sa_family), "the address") { descriptor in
      set(SO_REUSEADDR, at: SOL_SOCKET, of: descriptor, to: true)
      // The IPv6 wildcard address accepts IPv4 connections, too.
      if address.pointee.sa_family == AF_INET6 {
        set(IPV6_V6ONLY, at: Int32(IPPROTO_IPV6), of: descriptor, to: false)
      }
      return bind(descriptor, address, length) == 0
    }
  }

  private static func set(_ option: Int32, at level: Int32, of descriptor: Int32, to isOn: Bool) {
    var value: Int32 = isOn ? 1 : 0
    setsockopt(descriptor, level, option, &value, socklen_t(MemoryLayout<Int32>.size))
  }

  /// Measures connect times to a listener, one round trip each. Stops at the first failure, since each attempt takes
  /// three seconds where packets are dropped, as behind many firewalls.
  package static func roundTrips(to host: String, port: UInt16, count: Int) -> [TimeSpan] {
    var times: [TimeSpan] = []
    while times.count < count {
      var taken: TimeSpan?
      let descriptor = try? open(host, port) { descriptor, address, length in
        var limit = timeval(tv_sec: 3, tv_usec: 0)
        setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
        let began = MonotonicClock.now
        guard connect(descriptor, address, length) == 0 else { return false }
        taken = MonotonicClock.now - began
        return true
      }
      if let descriptor { close(descriptor) }
      guard let taken else { break }
      times.append(taken)
    }
    return times
  }

  /// A new socket for which `body` succeeded with the address.
  private static func open(
    _ host: String, _ port: UInt16, _ body: (Int32, UnsafePointer<sockaddr>, socklen_t) -> Bool
  ) throws(SystemError) -> Int32 {
    var hints = addrinfo()
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV
    var list: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(host, "\(port)", &hints, &list) == 0, let found = list?.pointee, let address = found.ai_addr
    else { throw SystemError(host, EADDRNOTAVAIL) }
    defer { freeaddrinfo(list) }
    return try open(found.ai_family, host) { body($0, address, found.ai_addrlen) }
  }

  /// A new socket of an address family for which `body` succeeded.
  private static func open(_ family: Int32, _ subject: String, _ body: (Int32) -> Bool) throws(SystemError) -> Int32 {
    let descriptor = socket(family, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { throw SystemError(subject) }
    if body(descriptor) { return descriptor }
    let code = errno
    close(descriptor)
    throw SystemError(subject, code)
  }
}
