/// Why network namespaces cannot be made or changed.
package enum NamespaceError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The program `ip` is missing.
  case noTool
  /// The process lacks the privilege to create network namespaces, or to switch back from one.
  case noPrivilege
  /// The directory of named network namespaces is not writable.
  case noDirectory(String)
  /// Hosts are numbered from 1 to ``NamespaceNetwork/mostHosts``.
  case tooManyHosts
  /// The network was removed.
  case removed
  /// `ip` failed, with this message.
  case toolFailed(String)
  /// A setup step failed; the text names the step and the system error.
  case stepFailed(String)

  /// What is wrong and what helps, in one line.
  package var description: String {
    switch self {
    case .noTool: "the program ip is missing; Debian has it in the package iproute2"
    case .noPrivilege:
      "this process may not make network namespaces: that takes root (CAP_SYS_ADMIN and CAP_NET_ADMIN), or a user "
        + "namespace with network and mount namespaces of its own (unshare -Urnm)"
    case .noDirectory(let path): "\(path) cannot be written to, where namespaces have their names"
    case .tooManyHosts: "a network has at most \(NamespaceNetwork.mostHosts) hosts"
    case .removed: "the network of namespaces was removed"
    case .toolFailed(let text): "ip could not set up the namespaces: \(text)"
    case .stepFailed(let text): text
    }
  }
}
