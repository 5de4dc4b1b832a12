import Raft
import RaftExperimentEngine
import RaftNetworkModel
import RaftSimulation
import RaftTraces

/// What a replay explains, as the run recorded it.
package enum ReplaySubject: Sendable {
  case operation(LatencyRow)
  /// With its number among the rows of `elections.csv`, from 1.
  case election(ElectionRow, number: Int)

  /// On the run's clock.
  package var start: Instant {
    switch self {
    case .operation(let row): row.intended
    case .election(let row, _): row.lost
    }
  }

  /// In simulated time.
  func end(by clock: RunClock) -> Instant {
    switch self {
    case .operation(let row): clock.simulated(row.intended) + row.latency
    case .election(let row, _): clock.simulated(row.won)
    }
  }

  /// The extra time that is traced before and after the subject: queues fill earlier, and a late reply explains a
  /// timeout.
  var margin: TimeSpan {
    guard case .operation(let row) = self else { return .milliseconds(200) }
    return min(max(row.latency * 2, .milliseconds(200)), .seconds(5))
  }
}

/// The names of nodes during a replay. They depend on the time, since node IDs are reused.
struct ReplayNames {
  let revocations: [RevocationRow]
  let clock: RunClock
  let names: NameTable
  let history: NodeNaming.History

  func name(of party: TracedMessage.Party, at time: Instant) -> String {
    switch party {
    case .node(let node): return history[node]?.first { time <= $0.until }?.name ?? names.node(node)
    case .clients(let site): return "client@\(names.site(site))"
    }
  }

  func name(of resource: RootCause.Resource, at time: Instant) -> String {
    switch resource {
    case .nic(let host): "the NIC of \(name(of: .node(host), at: time))"
    case .link(let link): "the link from \(names.site(link.from)) to \(names.site(link.to))"
    }
  }

  /// The name of a node that went down, and whether the run recorded a revocation then.
  func loss(of node: NodeID, at time: Instant) -> (name: String, isRevoked: Bool) {
    let (name, at) = (name(of: .node(node), at: time), clock.run(time).inMicroseconds)
    // A node that was stopped earlier has returned since.
    return (name, revocations.contains { $0.node == name && $0.at <= at && at - $0.at < .seconds(1) })
  }

  /// Whether a node had received a revocation notice by then.
  func hasNotice(_ node: NodeID, at time: Instant) -> Bool {
    let (name, at) = (name(of: .node(node), at: time), clock.run(time).inMicroseconds)
    return revocations.contains { $0.node == name && ($0.noticed ?? $0.at) <= at && at <= $0.at }
  }
}
