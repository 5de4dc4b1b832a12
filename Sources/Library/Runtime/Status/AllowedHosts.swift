import RaftNodeConfig

/// The names under which a node answers HTTP.
///
/// A web page can let a name of its own mean this machine, and would then read what the node says as its own. A browser
/// names the page's host all the same, and that is none of these.
struct AllowedHosts {
  /// Beside the names of loopback: where the node listens, and what its configuration names.
  private let names: Set<String>

  init(_ configuration: NodeConfiguration) {
    let addresses = [configuration.status, configuration.listen, configuration.clients]
    names = Set((addresses.compactMap { $0?.host } + (configuration.statusHosts ?? [])).map { $0.lowercased() })
  }

  /// Whether the values of `Host` headers all name the node. There must be one, unless the request is of the version of HTTP
  /// that had none, which no browser speaks.
  func allow(_ hosts: [String], isOptional: Bool) -> Bool {
    hosts.isEmpty ? isOptional : hosts.allSatisfy { allow(AllowedHosts.name($0)) }
  }

  private func allow(_ name: String) -> Bool {
    NetworkAddress(host: name, port: 0).isLoopback || name.hasSuffix(".localhost") || names.contains(name)
  }

  /// The name in a header, without the port and the brackets of an address with colons.
  private static func name(_ host: String) -> String {
    let host = host.lowercased()
    return host.hasPrefix("[") ? String(host.dropFirst().prefix { $0 != "]" }) : String(host.prefix { $0 != ":" })
  }
}
