import Raft

/// The state of each member's slot, whose index is its node ID.
///
/// | state | meaning | ends when |
/// | --- | --- | --- |
/// | live | running, paused or crashed | it is terminated, or its group is removed |
/// | departed | keeps its server, disk and endpoint | no configuration in force, message or partition names it |
/// | released | keeps only its node ID | nothing at all has named it for a quarantine period |
/// | free | | a new member takes it |
struct MemberSlots {
  /// A sweep reads all logs, so it waits for this many departures, or for as many as there are live members.
  static let sweepBatch = 16

  /// The live and the departed members, ascending.
  private(set) var occupied: [NodeID] = []
  private(set) var departed: Set<NodeID> = []
  private var released: [(node: NodeID, group: GroupID, unnamedSince: Instant?)] = []
  /// Descending, by ``pool(of:)``. The lowest ID goes first, since the highest one sizes the tables of every Raft node.
  private var free: [[NodeID]] = [[], []]
  private var departuresSinceSweep = 0

  var live: [NodeID] { occupied.filter { !departed.contains($0) } }

  var isSweepDue: Bool { departuresSinceSweep >= max(Self.sweepBatch, occupied.count - departed.count) }

  /// The first group's IDs never go to another. An idle observer remembers indefinitely whom to ask for quorum reads; any member of
  /// its own group gives a valid reply, but a quorum of another group would not.
  private static func pool(of group: GroupID) -> Int { group == .first ? 0 : 1 }

  /// The IDs of a group's next members, ascending.
  func nextIDs(_ count: Int, in group: GroupID, slotCount: Int) -> [NodeID] {
    let reused = Array(free[Self.pool(of: group)].suffix(count).reversed())
    return reused + (0..<count - reused.count).map { NodeID(UInt32(slotCount + $0)) }
  }

  /// Takes the first of ``nextIDs(_:in:slotCount:)``.
  mutating func occupy(_ node: NodeID, in group: GroupID) {
    if free[Self.pool(of: group)].last == node { free[Self.pool(of: group)].removeLast() }
    occupied.insert(node, at: occupied.firstIndex { $0 > node } ?? occupied.count)
  }

  mutating func depart(_ node: NodeID) {
    if occupied.contains(node), departed.insert(node).inserted { departuresSinceSweep += 1 }
  }

  mutating func release(_ node: NodeID, of group: GroupID) {
    departed.remove(node)
    occupied.removeAll { $0 == node }
    released.append((node, group, nil))
  }

  /// Frees and returns the released IDs that no sweep has found named for the length of the quarantine.
  mutating func sweep(at now: Instant, quarantine: TimeSpan, isNamed: (NodeID) -> Bool) -> [NodeID] {
    departuresSinceSweep = 0
    var freed: [NodeID] = []
    for (node, group, unnamedSince) in exchange(&released, with: []) {
      let since = isNamed(node) ? nil : unnamedSince ?? now
      if let since, now - since >= quarantine {
        freed.append(node)
        free[Self.pool(of: group)].append(node)
      } else {
        released.append((node, group, since))
      }
    }
    for pool in free.indices { free[pool].sort(by: >) }
    return freed
  }
}
