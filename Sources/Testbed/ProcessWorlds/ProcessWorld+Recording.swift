import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftTraces
import RaftWire

/// What a run of real processes writes down beside what they report.
extension ProcessWorld {
  /// Asks all nodes that work what they did so far.
  func sample() {
    let working = nodes.filter { $0.status == .running }
    let subjects = working.map { node in
      let role: NodeRole =
        switch node.role {
        case .secretary: .secretary
        case .observer: .observer
        case .voter, .learner: memberGroups[node.group.place].configuration.isLearner(node.id) ? .learner : .voter
        }
      return TrafficSamples.Subject(
        node: node.id, group: node.group, site: node.site, role: role, card: plan.machine(of: node.type).egress)
    }
    merger.beginSample(of: subjects, at: now, into: traces)
    for node in working { node.child?.send("sample") }
    for load in loads where !load.isDone { load.child.send("sample") }
  }
}
