import Raft
import RaftBase

/// Which replicas of a Multi-Raft run share a machine, and which of them lead.
///
/// Replicas are numbered group by group, each in the order of ``ExperimentSpec/nodes``.
package struct MachineLayout: Sendable {
  package struct Machine: Sendable {
    package let site: SiteID
    /// Its number within the site.
    let number: Int
    package let zone: String?
    /// In the order of their groups; at least one.
    package fileprivate(set) var replicas: [NodeID] = []
  }

  package private(set) var machines: [Machine] = []
  /// By group.
  package private(set) var leaders: [NodeID] = []
  /// By replica. A machine has the name of its first replica.
  package private(set) var names: [String] = []
  /// By replica: the index of its machine.
  private var placement: [Int] = []

  /// Nil without `group.machines`, or if a site has too few.
  package init?(_ spec: ExperimentSpec) {
    guard let counts = spec.group.machines else { return nil }
    let voters = spec.group.voters.filter { $0.count > 0 }
    var ranges: [Range<Int>] = []
    for entry in voters {
      let (replicas, zones) = (entry.count * spec.group.count, spec.zones(at: entry.site))
      let count = min(replicas, counts.first { $0.site == entry.site }?.count ?? replicas)
      guard let site = spec.siteID(of: entry.site), count >= entry.count, !zones.isEmpty else { return nil }
      ranges.append(machines.count..<machines.count + count)
      machines += (0..<count).map { Machine(site: site, number: $0, zone: zones[$0 % zones.count]) }
    }
    for group in 0..<spec.group.count {
      for (entry, range) in zip(voters, ranges) { place(entry, ofGroup: group, on: range) }
    }
    spreadLeaders(groups: spec.group.count, at: spec.group.leader.flatMap(spec.siteID))
  }

  package func machine(of replica: NodeID) -> Machine { machines[placement[replica.slot]] }

  /// The replicas of the fullest machine.
  var mostReplicas: Int { machines.map(\.replicas.count).max() ?? 1 }

  /// The number of replicas on each machine, by machine name.
  package var replicaCounts: [String: Int] {
    Dictionary(uniqueKeysWithValues: machines.map { (names[$0.replicas[0].slot], $0.replicas.count) })
  }

  /// Round-robin, except that zone fault tolerance takes priority over an even load.
  private mutating func place(_ voters: SiteCount, ofGroup group: Int, on range: Range<Int>) {
    var free = Array(range)
    var inZone: [String?: Int] = [:]
    for number in group * voters.count..<(group + 1) * voters.count {
      func rank(_ index: Int) -> (Int, Int) { (inZone[machines[index].zone] ?? 0, machines[index].replicas.count) }
      // There are at least as many machines as voters.
      let index = free.min { rank($0) < rank($1) }!
      free.removeAll { $0 == index }
      inZone[machines[index].zone, default: 0] += 1
      machines[index].replicas.append(NodeID(UInt32(placement.count)))
      placement.append(index)
      names.append("\(voters.site).\(number)")
    }
  }

  /// Gives each machine in turn one more leader, by bipartite matching: a greedy choice can leave a machine whose groups are
  /// all led from elsewhere.
  private mutating func spreadLeaders(groups: Int, at home: SiteID?) {
    let size = placement.count / groups
    var chosen = [NodeID?](repeating: nil, count: groups)
    var visited: Set<Int> = []
    func addLeader(on machine: Machine) -> Bool {
      let replica =
        machine.replicas.first { chosen[$0.slot / size] == nil }
        ?? machine.replicas.first {
          guard visited.insert($0.slot / size).inserted, let leader = chosen[$0.slot / size] else { return false }
          return addLeader(on: self.machine(of: leader))
        }
      if let replica { chosen[replica.slot / size] = replica }
      return replica != nil
    }
    // Sites alternate, in case there are fewer groups than machines.
    let candidates = machines.filter { $0.site == home ?? $0.site }.sorted { $0.number < $1.number }
    for _ in 0..<groups {
      for machine in candidates where chosen.contains(nil) {
        visited = []
        _ = addLeader(on: machine)
      }
    }
    leaders = chosen.compactMap { $0 }
  }
}
