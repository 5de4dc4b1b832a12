import RaftNodeConfig

/// The host names for which a node serves HTTP.
///
/// With DNS rebinding, a web page can point its own name at this machine and read the node's responses. The browser
/// still sends the page's name as `Host`, and that name is not in this list.
struct AllowedHosts {
  /// In addition to the loopback names: the node's listen addresses and its configured names.
  private let names: Set<String>

  init(_ configuration: NodeConfiguration) {
    let addresses = [configuration.status, configuration.listen, configuration.clients]
    names = Set((addresses.compactMap { $0?.host } + (configuration.statusHosts ?? [])).map { $0.lowercased() })
  }

  /// Whether all `Host` headers name the node. One is required, except in HTTP/1.0, which no browser uses.
  func allow(_ hosts: [String], isOptional: Bool) -> Bool {
    hosts.isEmpty ? isOptional : hosts.allSatisfy { allow(AllowedHosts.name($0)) }
  }

  private func allow(_ name: String) -> Bool {
    NetworkAddress(host: name, port: 0).isLoopback || name.hasSuffix(".localhost") || names.contains(name)
  }

  /// The name in a header, without the port or the brackets of an IPv6 address.
  private static func name(_ host: String) -> String {
    let host = host.lowercased()
    return host.hasPrefix("[") ? String(host.dropFirst().prefix { $0 != "]" }) : String(host.prefix { $0 != ":" })
  }
}
