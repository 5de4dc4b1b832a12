/// A node's client address, as advertised to clients.
package struct ClientEndpoint: Hashable, Sendable, CustomStringConvertible {
  /// The host's name or address.
  package var host: String
  package var port: UInt16

  package init(host: String, port: UInt16) {
    self.host = host
    self.port = port
  }

  /// The endpoint as `host:port`.
  package var description: String { "\(host):\(port)" }
}
