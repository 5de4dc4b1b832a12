import Raft
import RaftNetworkModel
import RaftSimulation

/// A fault that stays while the group must recover, as in TigerBeetle's liveness mode. Healing everything would hide a
/// majority that waits for a faulty minority.
struct LastingFault {
  enum Kind: String, CaseIterable {
    case crashed
    case stalled = "on a stalled disk"
    case slow = "on a slow disk"
    case deaf = "unable to receive"
    case mute = "unable to send"
    case halfConnected = "without some of its links"

    /// Raft itself tolerates a half-connected member only with pre-vote and check quorum.
    func isTolerated(with settings: Settings) -> Bool {
      ![.deaf, .mute, .halfConnected].contains(self) || (settings.usesPreVote && settings.checksQuorum)
    }
  }

  let node: NodeID
  let kind: Kind
  /// Whether it has lost some of its links, also besides a fault of its disk.
  let lacksLinks: Bool

  /// `others` are the machines that a half-connected one is cut off from.
  func begin(in simulation: inout Simulation, others: [NodeID], _ settings: Settings, _ random: inout RandomSource)
    throws
  {
    let own = [NetworkLocation.endpoint(simulation.endpoint(of: node))]
    let rest = others.map { NetworkLocation.endpoint(simulation.endpoint(of: $0)) }
    switch kind {
    case .crashed: simulation.crash(node)
    case .stalled: simulation.stallDisk(node, true)
    case .slow: simulation.slowDisk(node, by: settings.electionTimeout.lowerBound / 2)
    case .deaf: _ = try simulation.begin(.oneWay(from: rest, to: own))
    case .mute: _ = try simulation.begin(.oneWay(from: own, to: rest))
    case .halfConnected: break
    }
    for other in rest where lacksLinks && random.nextBool(probability: 0.4) {
      _ = try simulation.begin(.groups([own, [other]]))
    }
  }
}
