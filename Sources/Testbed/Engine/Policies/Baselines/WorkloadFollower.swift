import Raft
import RaftBase

/// The leader placement of `follow-workload`: CockroachDB's follow-the-workload rule for stores with equally many leases.
struct WorkloadFollower {
  private static let windowCount = 6
  private static let decay = 0.8
  private static let threshold = 0.1
  /// Keeps the ratio of two sites' rates finite.
  private static let lowestRate = 0.001

  private struct Window {
    var length = TimeSpan.zero
    var requests: [SiteID: Double] = [:]
  }

  private let values: PolicyParameters
  /// The leader that the windows belong to, and when it was first seen.
  private var tenure: (leader: NodeID, since: Instant)?
  /// The oldest first.
  private var windows = [Window()]

  init(_ values: PolicyParameters) { self.values = values }

  mutating func record(_ group: GroupObservation, in observation: Observation) {
    guard let leader = group.leader else { return }
    guard tenure?.leader == leader else {
      (tenure, windows) = ((leader, observation.at), [Window()])
      return
    }
    guard observation.trigger == nil else { return }
    var window = windows.removeLast()
    window.length = window.length + observation.epochLength
    for site in observation.sites {
      let reads = values.word(.requests) == "all" ? site.reads.offeredPerSecond : 0
      window.requests[site.id, default: 0] += (reads + site.writes.offeredPerSecond) * observation.epochLength.seconds
    }
    windows.append(window)
    if window.length >= values.span(.statsWindow) { windows = windows.suffix(Self.windowCount - 1) + [Window()] }
  }

  func transfer(from leader: NodeObservation, among heirs: [NodeObservation], in observation: Observation)
    -> ProposedAction?
  {
    guard observation.trigger == nil, let tenure, observation.at - tenure.since >= values.span(.minStats) else {
      return nil
    }
    func score(_ heir: NodeObservation) -> Double {
      values.number(.aggressiveness)
        * Self.score(
          ratio: rate(at: heir.site) / rate(at: leader.site), roundTrip: observation.roundTrip(from: leader, to: heir))
    }
    guard let heir = heirs.max(by: { score($0) < score($1) }), score(heir) > Self.threshold else { return nil }
    return ProposedAction(
      .transferLeadership(group: leader.group, to: heir.id),
      because: "\(observation.name(of: heir.site)) sends more requests than the leader's site")
  }

  /// The score of a site with `ratio` times the requests of the leader's site.
  static func score(ratio: Double, roundTrip: TimeSpan) -> Double {
    0.1 * portableLog(ratio) / portableLog(10) * portableLog(1 + roundTrip.seconds * 1_000)
  }

  private func rate(at site: SiteID) -> Double {
    let requests = windows.reduce(0) { $0 * Self.decay + $1.requests[site, default: 0] }
    let seconds = windows.reduce(0) { $0 * Self.decay + $1.length.seconds }
    return max(Self.lowestRate, seconds > 0 ? requests / seconds : 0)
  }
}
