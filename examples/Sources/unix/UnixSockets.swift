import Dispatch
import Glibc
import RaftService

/// A transport over Unix domain sockets. A node's address is the path of its socket.
struct UnixSockets: NodeTransport {
  func connect(to path: String) async throws -> UnixSocket {
    let socket = try UnixSocket()
    _ = try await socket.wait { try check(withAddress(path) { Glibc.connect(socket.descriptor, $0, $1) }) }
    return socket
  }

  func listen(at path: String) async throws -> UnixListener {
    let socket = try UnixSocket()
    // Remove a stale socket of an earlier process.
    unlink(path)
    try check(withAddress(path) { bind(socket.descriptor, $0, $1) })
    try check(Glibc.listen(socket.descriptor, 64))
    return UnixListener(socket: socket, path: path)
  }
}

struct UnixListener: NodeListener {
  let socket: UnixSocket
  let path: String

  func accept() async throws -> UnixSocket {
    try await socket.wait { UnixSocket(try check(Glibc.accept(socket.descriptor, nil, nil))) }
  }
  func close() async {
    await socket.close()
    unlink(path)
  }
}

final class UnixSocket: NodeStream {
  let descriptor: Int32
  /// Blocking system calls run on these queues, because tasks must not block the cooperative thread pool.
  private let calls = DispatchQueue(label: "calls"), writes = DispatchQueue(label: "writes")

  init(_ descriptor: Int32) { self.descriptor = descriptor }
  convenience init() throws { self.init(try check(socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0))) }
  // Not in `close()`: the descriptor could be reused while a system call is still in flight.
  deinit { Glibc.close(descriptor) }

  func read() async throws -> [UInt8] {
    try await wait { [descriptor] in
      try [UInt8](unsafeUninitializedCapacity: 64 << 10) { bytes, count in
        count = try check(recv(descriptor, bytes.baseAddress, bytes.count, 0))
      }
    }
  }
  func write(_ bytes: [UInt8]) async throws {
    try await wait(on: writes) { [descriptor] in
      var sent = 0
      while sent < bytes.count {
        sent += try bytes[sent...].withUnsafeBytes { rest in
          try check(send(descriptor, rest.baseAddress, rest.count, Int32(MSG_NOSIGNAL)))
        }
      }
    }
  }
  /// Also interrupts the calls in flight.
  func close() async { shutdown(descriptor, Int32(SHUT_RDWR)) }

  func wait<Result: Sendable>(
    on queue: DispatchQueue? = nil, for call: @escaping @Sendable () throws -> Result
  ) async throws -> Result {
    try await withCheckedThrowingContinuation { done in
      (queue ?? calls).async { [self] in withExtendedLifetime(self) { done.resume(with: .init(catching: call)) } }
    }
  }
}

struct SocketError: Error, CustomStringConvertible {
  let description = String(cString: strerror(errno))
}

/// Returns the result of a system call, or throws if it failed.
@discardableResult
func check<Result: SignedInteger>(_ result: Result) throws -> Result {
  if result < 0 { throw SocketError() }
  return result
}

/// Calls `body` with the path as a `sockaddr_un`.
func withAddress<Result>(_ path: String, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result) throws -> Result {
  var address = sockaddr_un()
  address.sun_family = sa_family_t(AF_UNIX)
  guard path.utf8.count < MemoryLayout.size(ofValue: address.sun_path) else {
    errno = ENAMETOOLONG
    throw SocketError()
  }
  withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
  return withUnsafePointer(to: &address) {
    $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, socklen_t(MemoryLayout<sockaddr_un>.size)) }
  }
}
