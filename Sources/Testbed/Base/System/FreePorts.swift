import Glibc

/// Finds free local ports.
///
/// They are below the ephemeral range. Otherwise an outgoing connection could take a node's port while the node is
/// down, or even connect to itself.
package enum FreePorts {
  /// Those among which is chosen unless told otherwise.
  package static let usual: Range<UInt16> = 12_000..<32_000

  /// As many different ports of a range as asked for, at an address in digits; they were free a moment ago.
  package static func choose(
    _ count: Int, at host: String = "127.0.0.1", in range: Range<UInt16> = usual
  ) throws(SystemError) -> [UInt16] {
    var found: [UInt16] = []
    try bind(count, at: host, in: range) { socket, port in
      TCPSocket.closeForReuse(socket)
      found.append(port)
    }
    return found
  }

  /// A socket that has a port of a range to itself, and the port.
  package static func take(
    at host: String = "127.0.0.1", in range: Range<UInt16> = usual
  ) throws(SystemError) -> (socket: Int32, port: UInt16) {
    var found: (socket: Int32, port: UInt16) = (-1, 0)
    try bind(1, at: host, in: range) { found = ($0, $1) }
    return found
  }

  /// Hands over sockets at as many different ports as asked for, one after the other.
  private static func bind(
    _ count: Int, at host: String, in range: Range<UInt16>, _ take: (_ socket: Int32, _ port: UInt16) -> Void
  ) throws(SystemError) {
    var found = 0
    var port = UInt16.random(in: range)
    var reason = EADDRINUSE
    for _ in range where found < count {
      do throws(SystemError) {
        take(try TCPSocket.bound(to: host, port: port), port)
        found += 1
      } catch {
        reason = error.code
      }
      port = port + 1 < range.upperBound ? port + 1 : range.lowerBound
    }
    guard found == count else { throw SystemError("found \(found) free ports at \(host), expected \(count)", reason) }
  }

  /// Whether a port is free.
  package static func isFree(_ port: UInt16, at host: String = "127.0.0.1") -> Bool {
    guard let descriptor = try? TCPSocket.bound(to: host, port: port) else { return false }
    TCPSocket.closeForReuse(descriptor)
    return true
  }
}
