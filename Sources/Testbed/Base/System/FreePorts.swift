import Glibc

/// Finds free local ports.
///
/// They are below the ephemeral range. Otherwise an outgoing connection could take a node's port while the node is
/// down, or even connect to itself.
package enum FreePorts {
  /// The default range. Servers that tests start on fixed ports must stay outside it.
  package static let usual: Range<UInt16> = 12_000..<32_000

  /// Distinct ports that were free a moment ago. `host` is a numeric address.
  package static func choose(
    _ count: Int, at host: String = "127.0.0.1", in range: Range<UInt16> = usual, excluding assigned: Set<UInt16> = []
  ) throws(SystemError) -> [UInt16] {
    var found: [UInt16] = []
    try bind(count, at: host, in: range, excluding: assigned) { socket, port in
      TCPSocket.closeForReuse(socket)
      found.append(port)
    }
    return found
  }

  /// A socket that is bound exclusively to a port in the range, and that port.
  package static func take(
    at host: String = "127.0.0.1", in range: Range<UInt16> = usual
  ) throws(SystemError) -> (socket: Int32, port: UInt16) {
    var found: (socket: Int32, port: UInt16) = (-1, 0)
    try bind(1, at: host, in: range) { found = ($0, $1) }
    return found
  }

  /// Binds `count` distinct ports, and passes each socket to `take`.
  private static func bind(
    _ count: Int, at host: String, in range: Range<UInt16>, excluding assigned: Set<UInt16> = [],
    _ take: (_ socket: Int32, _ port: UInt16) -> Void
  ) throws(SystemError) {
    var found = 0
    var port = UInt16.random(in: range)
    var reason = EADDRINUSE
    for _ in range where found < count {
      port = port + 1 < range.upperBound ? port + 1 : range.lowerBound
      if assigned.contains(port) { continue }
      do throws(SystemError) {
        take(try TCPSocket.bound(to: host, port: port), port)
        found += 1
      } catch {
        reason = error.code
      }
    }
    guard found == count else {
      let ports = "\(range.lowerBound) to \(range.upperBound - 1)"
      throw SystemError("found \(found) free ports at \(host), expected \(count) from \(ports)", reason)
    }
  }

  /// Whether the port can be bound without `SO_REUSEADDR`.
  package static func isFree(_ port: UInt16, at host: String = "127.0.0.1") -> Bool {
    guard let descriptor = try? TCPSocket.bound(to: host, port: port) else { return false }
    TCPSocket.closeForReuse(descriptor)
    return true
  }
}
