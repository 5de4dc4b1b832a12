import RaftBase
import RaftNetworkModel

/// Why the switch rejects a control command.
package enum SwitchCommandError: Error, Hashable, Sendable, CustomStringConvertible {
  /// Packets cannot be forwarded while a link between two sites is not described.
  case missingLink(from: SiteID, to: SiteID)
  /// Sites are those that had been named when forwarding began.
  case lateSite(SiteID)
  /// A site's number is higher than the emulated network takes.
  case tooManySites
  /// There is nothing to forward between.
  case noHosts
  /// It forwards already.
  case goesAlready
  /// Host numbers end at ``WideAreaSwitch/highestHost``.
  case impossibleHost(Int)
  /// The emulated network does not take it.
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
