import Raft
import RaftReplica
import RaftStorage
import RaftWire

/// The last known condition of a member's disk, and what has been logged about it.
struct DiskMonitor {
  /// The free space that the log's thread last reported.
  var space = StorageSpace.ample
  /// The last disk problem that was logged.
  fileprivate var noted = StorageCondition.sound
  /// The number of leadership transfers that the node had started when it last saw another leader.
  fileprivate var handovers = 0
  /// The leader after this node transferred leadership because of its disk.
  fileprivate var successor: NodeID?
}

/// Describes a nearly full or stalled disk, and the core's reaction, for operators.
extension NodeStorage {
  /// Records how much free space the disk has.
  func record(_ space: StorageSpace, at now: Instant) {
    let isNews = space.isAmple != diskWatch.space.isAmple
    diskWatch.space = space
    guard isNews else { return }
    host.replica.setStorageNearlyFull(!space.isAmple, at: now)
    logConditionChange()
  }

  /// Logs a change of the disk's condition; called periodically, since a stalled disk reports nothing.
  func logConditionChange() {
    let condition = diskCondition
    guard condition != diskWatch.noted else { return }
    diskWatch.noted = condition
    if condition == .sound { diskWatch.successor = nil }
    host.logNotice(diskTrouble ?? "the disk accepts writes again")
  }

  /// Logs whether the new leader is the one that this node transferred leadership to.
  func leaderChanged(to leader: NodeID) {
    guard let node = host.replica.member, leader != host.introduction.node else { return }
    let handovers = node.counters.storageHandovers
    guard handovers > diskWatch.handovers else { return }
    diskWatch.handovers = handovers
    guard diskCondition != .sound else { return }
    diskWatch.successor = leader
    if let trouble = diskTrouble { host.logNotice(trouble) }
  }

  /// The disk's condition; the fleet has no disk.
  var diskCondition: StorageCondition {
    guard let node = host.replica.member else { return .sound }
    return node.storageCondition
  }

  /// The disk's problem and its consequences; nil if there is none.
  var diskTrouble: String? {
    guard let node = host.replica.member else { return nil }
    let what: String
    switch (node.storageCondition, diskWatch.space) {
    case (.stalled, _):
      let seconds = node.writeStandstill.nanoseconds / 1_000_000_000
      what = "disk stalled: no write has completed for \(seconds) s"
    case (.nearlyFull, .nearlyFull(let available, let needed)):
      // Rounded so that the free space never looks sufficient.
      what = "disk nearly full: \(available / 1_000_000) MB free, \((needed + 999_999) / 1_000_000) MB needed"
    default: return nil
    }
    return "\(what); \(consequence(node.role))"
  }

  private func consequence(_ role: Role) -> String {
    if role == .leader { return "rejects writes until another node can lead" }
    return diskWatch.successor.map { "transferred leadership to node \($0.rawValue)" }
      ?? "leads only if no other node can"
  }
}
