import Raft
import RaftKeyValue
import RaftRecords
import RaftTraces

// From what the nodes of any world report to what the traces record.

extension GroupID {
  /// The group's index in per-group arrays.
  package var place: Int { Int(rawValue) }
}

extension ElectionTrigger {
  package init(_ cause: LeaderLoss) {
    self =
      switch cause {
      case .crash: .crash
      case .stop: .stop
      case .revocation: .revocation
      case .pause: .pause
      case .partition: .partition
      case .stepDown: .stepDown
      case .transfer: .transfer
      case .removal: .removal
      }
  }
}

extension Recorder {
  /// Records a leadership change in a group.
  package mutating func recordLeadership(_ change: LeadershipChange, group: Int) {
    switch change {
    case .lost(let node, let cause, let at):
      leaderLost(group: group, node: node, at: at, cause: ElectionTrigger(cause))
    case .resumed(let node, let at): leaderResumed(group: group, node: node, at: at)
    case .elected(let node, let term, let at): leaderElected(group: group, node: node, term: term, at: at)
    }
  }
}

extension LeadershipChange {
  /// The node that gained or lost leadership.
  package var node: NodeID {
    switch self {
    case .lost(let node, _, _), .resumed(let node, _), .elected(let node, _, _): node
    }
  }

  package var at: Instant {
    switch self {
    case .lost(_, _, let at), .resumed(_, let at), .elected(_, _, let at): at
    }
  }
}

/// The highest commit index that any member of a group knew at the end of a window.
package struct CommittedByGroup {
  private var highest: [GroupID: LogIndex] = [:]

  package init() {}

  package mutating func recordCommit(_ commit: LogIndex, in group: GroupID = .first) {
    highest[group] = max(highest[group] ?? .zero, commit)
  }

  /// The number of committed entries that a member has not applied.
  package func entriesMissing(after applied: LogIndex, in group: GroupID = .first) -> Int {
    max(0, (highest[group] ?? .zero) - applied)
  }
}

extension TrafficCounters {
  package init(_ counters: MachineCounters) {
    self.init(
      messagesOut: counters.messagesOut, bytesOut: counters.bytesOut, messagesIn: counters.messagesIn,
      bytesIn: counters.bytesIn, wanBytesOut: counters.wanBytesOut, localBytesOut: counters.localBytesOut)
    (wanRequestBytes, localRequestBytes) = (counters.wanRequestBytes, counters.localRequestBytes)
    (wanReplyBytes, wanReplySite) = (counters.wanReplyBytes.total, counters.wanReplyBytes.largest)
  }
}
