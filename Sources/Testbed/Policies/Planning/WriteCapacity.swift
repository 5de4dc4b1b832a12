import Raft
import RaftBase

/// How many writes a leader can replicate, given that its work is proportional to the copies of the log that it sends.
struct WriteCapacity {
  /// Writes per second times copies; infinite if the leader was almost idle.
  private var copiesPerSecond = Double.infinity

  /// `target` is the highest utilisation wanted.
  init(_ observation: Observation, group: GroupObservation, target: Double) {
    guard let leader = observation.leader(of: group), leader.utilisation >= ReadCost.noiseFloor else { return }
    let copies = observation.copiesPerSecond(sentBy: leader)
    if copies > 0 { copiesPerSecond = target * copies / leader.utilisation }
  }

  /// Writes per second that the leader can send in this many copies.
  func writes(inCopies copies: Int) -> Double { copies > 0 ? copiesPerSecond / Double(copies) : .infinity }
}

extension Observation {
  /// The writes that succeeded, at all sites.
  var writesPerSecond: Double { sites.reduce(0) { $0 + $1.writes.okPerSecond } }

  /// The log entries that a leader sent to followers and secretaries; zero for other nodes.
  func copiesPerSecond(sentBy node: NodeObservation) -> Double {
    guard let group = group(node.group), group.leader == node.id else { return 0 }
    let layout = GroupLayout(group, in: self)
    return writesPerSecond * Double(layout.copies { layout.fleet(.secretary, at: $0).count { $0.state == .running } })
  }
}
