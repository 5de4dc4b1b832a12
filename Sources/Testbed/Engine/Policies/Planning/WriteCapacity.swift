import Raft
import RaftBase

/// How many writes a leader can replicate, given that its work is proportional to the copies of the log that it sends.
struct WriteCapacity {
  /// Writes per second times copies; infinite if the leader was almost idle.
  private var copiesPerSecond = Double.infinity
  private let observers: Int

  /// `target` is the target utilisation.
  init(_ observation: Observation, group: GroupObservation, target: Double) {
    observers = observation.observersFedByLeader
    guard let leader = observation.leader(of: group), leader.utilisation >= ReadCost.noiseFloor else { return }
    let copies = observation.copiesPerSecond(sentBy: leader)
    if copies > 0 { copiesPerSecond = target * copies / leader.utilisation }
  }

  /// Writes per second that the leader can send in this many copies to members, and to the observers that it feeds.
  func writes(inCopies copies: Int) -> Double { copies > 0 ? copiesPerSecond / Double(copies + observers) : .infinity }
}

extension Observation {
  /// Successful writes per second, over all sites.
  var writesPerSecond: Double { sites.reduce(0) { $0 + $1.writes.okPerSecond } }
  var offeredWritesPerSecond: Double { sites.reduce(0) { $0 + $1.writes.offeredPerSecond } }

  /// The observers that get the log from the leader because they must.
  var observersFedByLeader: Int {
    leaderFeedsObservers ? nodes.count { $0.role == .observer && $0.isServing } : 0
  }

  /// The log entries that a leader sent; zero for other nodes.
  func copiesPerSecond(sentBy node: NodeObservation) -> Double {
    guard let group = group(node.group), group.leader == node.id else { return 0 }
    return writesPerSecond * Double(GroupLayout(group, in: self).copiesToMembers + observersFedByLeader)
  }

  /// A node's replies to reads and its log entries, which cost about the same.
  func messagesPerSecond(sentBy node: NodeObservation) -> Double { node.readsPerSecond + copiesPerSecond(sentBy: node) }

  /// The part of a node's utilisation that is due to this many copies of the log, rather than to its reads. A secretary can take
  /// over no more.
  func replicationLoad(of node: NodeObservation, copies: Int) -> Double {
    let entries = writesPerSecond * Double(copies)
    return node.utilisation * (node.readsPerSecond > 0 ? entries / (entries + node.readsPerSecond) : 1)
  }
}
