import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftNodeHarness
import RaftTraces
import RaftWire

/// What the driver records itself, in addition to the processes' reports.
extension ProcessWorld {
  /// Ends a window of `traffic.csv`.
  func sample() { merger.beginSample(of: requestSamples(), at: now, into: traces) }

  func recordTraffic(_ links: [NodeSample.Link], ofClientsAt site: SiteID) {
    merger.ingest(links, ofClientsAt: site)
    epochSamples?.ingest(links, ofClientsAt: site)
  }

  /// Samples the nodes for the policy if an epoch has ended.
  func sampleEpoch() {
    epochSamples?.closeIfComplete(at: now)
    guard epochSamples?.isDue(at: now) == true else { return }
    let subjects = requestSamples()
    epochSamples?.begin(subjects, clients: Set(loads.filter { !$0.isDone }.map(\.site)), at: now)
  }

  /// Asks the running nodes and the clients for their counters; returns those nodes.
  private func requestSamples() -> [TrafficSamples.Subject] {
    let working = nodes.filter { $0.status == .running }
    let subjects = working.map { node in
      let role: NodeRole =
        switch node.role {
        case .secretary: .secretary
        case .observer: .observer
        case .voter, .learner: memberGroups[node.group.place].configuration.isLearner(node.id) ? .learner : .voter
        }
      return TrafficSamples.Subject(
        node: node.id, group: node.group, site: node.site, role: role, nic: plan.machine(of: node.type).egress)
    }
    implementation.requestSamples(of: working.map(\.id))
    return subjects
  }
}
