import RaftBase
import RaftNetworkModel

/// Why the switch rejects a control command.
package enum SwitchCommandError: Error, Hashable, Sendable, CustomStringConvertible {
  /// Forwarding cannot start while a link between two sites is not configured.
  case missingLink(from: SiteID, to: SiteID)
  /// The site was not declared before forwarding started.
  case lateSite(SiteID)
  /// A site's number exceeds the limit of the emulated network.
  case tooManySites
  /// No hosts are declared.
  case noHosts
  /// Forwarding has already started.
  case goesAlready
  /// Host numbers end at ``WideAreaSwitch/highestHost``.
  case impossibleHost(Int)
  /// The emulated network rejected the change.
  case network(NetworkError)

  /// What is wrong, in one line.
  package var description: String {
    switch self {
    case .missingLink(let from, let to): "there is no link from site \(from.rawValue) to site \(to.rawValue)"
    case .lateSite(let site): "site \(site.rawValue) was not named before the switch was told to go"
    case .tooManySites: "sites are numbered 0 to \(LatencyTable.mostSites - 1)"
    case .noHosts: "there is no host"
    case .goesAlready: "the switch forwards already"
    case .impossibleHost(let number): "there is no host \(number): they are numbered 1 to \(WideAreaSwitch.highestHost)"
    case .network(let error): error.description
    }
  }
}
