import Raft
import RaftBase
import RaftExperimentEngine
import RaftTraces

/// Names the nodes of a simulated run. Node IDs are reused; names never are.
struct NodeNaming {
  /// By node ID: its earlier names, oldest first, each with the simulated time at which the next node took the ID.
  typealias History = [NodeID: [(name: String, until: Instant)]]

  /// Nil except in a replay.
  private(set) var history: History?
  private var nextNumbers: [SiteID: Int] = [:]

  /// `plannedSites` are those of the members that the spec names, including the ones that faults will add.
  init(plannedSites: [SiteID], keepsHistory: Bool) {
    for site in plannedSites { nextNumbers[site, default: 0] += 1 }
    history = keepsHistory ? [:] : nil
  }

  /// Names a new node; without a `name`, it gets the next member name of its site.
  mutating func add(
    _ node: NodeID, name: String?, site: SiteID, at now: Instant, to names: inout NameTable
  ) {
    if names.contains(node) { history?[node, default: []].append((names.node(node), now)) }
    if let name {
      names.add(node, name: name, site: site)
    } else {
      names.add(node, site: site, number: nextNumbers[site, default: 0])
      nextNumbers[site, default: 0] += 1
    }
  }
}
