/// Why the switch cannot start.
package enum SwitchError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The process may not read and send raw packets.
  case noPrivilege
  /// Another system resource is unavailable; the text says which.
  case noResource(String)

  /// What is wrong and what helps, in one line.
  package var description: String {
    switch self {
    case .noPrivilege:
      "this process may not read and send raw packets: that takes root (CAP_NET_RAW), or a user namespace with a network "
        + "namespace of its own (unshare -Urn)"
    case .noResource(let text): text
    }
  }
}
