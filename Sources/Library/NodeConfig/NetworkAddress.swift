/// A host and a port: `127.0.0.1:7001`, `[::1]:7001` or `node-1.example:7001`.
package struct NetworkAddress: Hashable, Sendable, CustomStringConvertible {
  /// A name, or an address without brackets.
  package var host: String
  /// The port; zero lets the system choose one to listen on.
  package var port: UInt16

  package init(host: String, port: UInt16) {
    self.host = host
    self.port = port
  }

  /// Parses `host:port`; nil for anything else.
  package init?(_ text: String) {
    guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]) else { return nil }
    var host = text[..<colon]
    if host.hasPrefix("["), host.hasSuffix("]") {
      host = host.dropFirst().dropLast()
    } else if host.contains(":") {
      return nil
    }
    let isName = host.utf8.allSatisfy { byte in
      byte &- UInt8(ascii: "0") < 10 || (byte | 0x20) &- UInt8(ascii: "a") < 26 || "-._:%".utf8.contains(byte)
    }
    guard !host.isEmpty, host.utf8.count <= 253, isName else { return nil }
    self.init(host: String(host), port: port)
  }

  /// Whether it is reachable only from this machine.
  package var isLoopback: Bool {
    if host == "localhost" || host == "::1" { return true }
    let parts = host.split(separator: ".", omittingEmptySubsequences: false)
    return parts.count == 4 && parts[0] == "127" && parts.allSatisfy { UInt8($0) != nil }
  }

  /// Whether it is a wildcard address, which can be listened on but not connected to.
  package var isUnspecified: Bool { host == "0.0.0.0" || host == "::" }

  /// The address as `host:port`, with an IPv6 host in brackets.
  package var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}
