import Raft
import RaftExperimentEngine

/// What a part of a critical path was spent on, or what caused that; `docs/guides/troubleshooting.md` defines each.
package enum DelayPart: String, Sendable, CaseIterable {
  case network, cpu, fsync, pause, retry, election, failover, revocation, crash, stop, partition, voting
  case clientQueue = "client-queue"
  case linkQueue = "link-queue"
  case nicQueue = "nic-queue"
  case replicationQueue = "replication-queue"
  case quorumWait = "quorum-wait"
  case readIndex = "read-index"
  case applyWait = "apply-wait"
  case holderWait = "holder-wait"
  case conflictWait = "conflict-wait"
  case electionTimeout = "election-timeout"
  case failedCampaigns = "failed-campaigns"
  // These are only causes.
  case loss, transfer
  case catchUp = "catch-up"
  case diskFull = "disk-full"
  case linkDelay = "link-delay"
  case regionOutage = "region-outage"
  case tcpWindow = "tcp-window"
}

/// Why an operation or an election took as long as it did. Times are whole microseconds since ``start``.
package struct Explanation: Sendable {
  /// A span of the critical path.
  package struct Step: Sendable {
    package var start: Int64
    package var end: Int64
    package var part: DelayPart
    /// The node or the clients where it was spent; of a message in flight, its sender.
    package var location: String
    package var detail: String
    /// Whether it was spent between two locations.
    package var isInFlight: Bool
    /// The root cause; the part itself if nothing else is behind it.
    package var cause: DelayPart
    /// The evidence for the cause, as a clause.
    package var reason: String?

    package var length: Int64 { end - start }
  }

  /// A message that was sent meanwhile.
  package struct Message: Sendable {
    package var kind: String
    package var from: String
    package var to: String
    package var bytes: Int
    package var term: UInt64?
    package var round: UInt64?
    package var sent: Int64
    /// Nil if it was lost.
    package var arrived: Int64?
    package var isCritical: Bool
  }

  /// A crash, a revocation or a won election.
  package struct Mark: Sendable {
    package var at: Int64
    package var node: String
    package var isLoss: Bool
    package var text: String
  }

  package var subject: ReplaySubject
  /// In order, without gaps, from 0 to the subject's recorded duration.
  package var steps: [Step]
  /// What the operations ahead were waiting for while this one was in the client's queue. They span the `client-queue` step.
  package var stepsAhead: [Step]
  package var messages: [Message]
  /// How many messages exceeded the limit of ``messages``; none of them is critical.
  package var omittedMessages: Int
  package var syncs: [(node: String, start: Int64, end: Int64)]
  package var marks: [Mark]
  /// Nil unless a NIC or a link is the main cause, or accounts for at least a quarter of the time.
  package var bottleneck: Bottleneck?
  package var siteOutage: SiteOutage?

  /// On the run's clock.
  package var start: Instant { subject.start }

  package var duration: Int64 { steps.last?.end ?? 0 }

  /// The steps summed by part, largest first.
  package var parts: [(part: DelayPart, length: Int64)] { Self.totals(of: steps, by: \.part) }

  /// The same for ``stepsAhead``.
  package var partsAhead: [(part: DelayPart, length: Int64)] { Self.totals(of: stepsAhead, by: \.part) }

  /// The steps summed by root cause, largest first.
  package var causes: [(part: DelayPart, length: Int64)] { Self.totals(of: causalSteps, by: \.cause) }

  /// The steps, with those of the operations ahead in place of the client's queue.
  private var causalSteps: [Step] {
    stepsAhead
      + steps.compactMap { step in
        var rest = step
        rest.start = max(step.start, stepsAhead.last?.end ?? 0)
        return rest.length > 0 ? rest : nil
      }
  }

  /// The root cause of most of the time, and its longest step; nil if nothing took time.
  package var cause: (part: DelayPart, length: Int64, step: Step)? {
    guard let (part, length) = causes.first,
      let step = causalSteps.filter({ $0.cause == part }).max(by: { $0.length < $1.length })
    else { return nil }
    return (part, length, step)
  }

  private static func totals(of steps: [Step], by key: (Step) -> DelayPart) -> [(part: DelayPart, length: Int64)] {
    let sums = Dictionary(steps.map { (key($0), $0.length) }, uniquingKeysWith: +)
    return sums.map { (part: $0.key, length: $0.value) }
      .sorted { ($1.length, $0.part.rawValue) < ($0.length, $1.part.rawValue) }
  }
}
