import Raft

/// The queueing delays that clients aim at.
package struct QueueingTargets: Hashable, Sendable {
  package var reads: TimeSpan
  package var writes: TimeSpan

  package init(reads: TimeSpan, writes: TimeSpan) { (self.reads, self.writes) = (reads, writes) }
  package init(_ both: TimeSpan) { self.init(reads: both, writes: both) }
}

/// The clients' routing, timeouts and retries.
package struct ClientSettings: Hashable, Sendable {
  /// How long an attempt waits for its reply before a retry; positive.
  package var attemptTimeout: TimeSpan = .seconds(1)
  /// How long after its intended start an operation is given up; positive.
  package var operationDeadline: TimeSpan = .seconds(10)
  /// The most attempts of one command; at least 1.
  package var maximumAttempts = 64
  /// The backoff after the first rejection; doubles with each further rejection of the operation. Positive.
  package var firstBackoff: TimeSpan = .milliseconds(10)
  /// The maximum backoff after a rejection; at least ``firstBackoff``.
  package var longestBackoff: TimeSpan = .milliseconds(500)
  /// The most open-loop sessions per site, in 1 ... 2^24; they are created on demand. This limits the operations in flight; further
  /// ones are queued. Only bundles get beyond ``SiteClients/maximumSessions``, since each takes one session for many operations.
  package var openLoopSessions = SiteClients.maximumSessions
  /// The most queued operations of an open loop, in 1 ... 2^24. One more sheds the oldest, or without overload control the newest.
  package var queueLimit = 100_000
  /// The queueing delay that clients put up with; positive, or nil for no overload control. While a server's replies report a
  /// longer one, an open loop limits the requests in flight to it. Once an arrival has been queued for this
  /// long, the newest ones start first.
  package var maximumQueueing: QueueingTargets? = QueueingTargets(.milliseconds(100))
  /// What a spec sets that to; nil if it follows the SLOs.
  package var givenQueueing: TimeSpan??
  /// The most keys that a scan reads; their number is uniform from 1. In 1 ... 1,000. YCSB's workload E has 100.
  package var longestScan = 100
  /// Where linearizable reads are sent.
  package var linearizableReads = ReadRouting.leader
  /// How long a server that timed out is avoided if another one is available; not negative.
  package var serverAvoidance: TimeSpan = .seconds(2)
  /// Whether a rejection proves that the attempt has no effect. False if the network may duplicate a request: the copy
  /// may then take effect after the rejection, so a write that was sent never counts as failed.
  package var trustsRefusals = true
  /// Whether servers apply a repeated write once. Otherwise a write that may have taken effect is not sent again.
  package var serversDeduplicate = true

  /// Where linearizable reads are sent.
  package enum ReadRouting: String, Hashable, Sendable, CaseIterable {
    /// The site's observers, each of which asks the leader for a read index; without any, the server believed to lead.
    case leader
    /// The server believed to lead, even if the site has observers.
    case leaderOnly = "leader-only"
    /// The least busy of the replicas at the nearest site, each of which asks the leader for a read index.
    case nearest
    /// Like ``nearest``, but the leader takes no share while its site has another replica.
    case followers

    /// Whether voters and learners share the reads of their sites.
    @inline(__always)
    package var includesMembers: Bool { self == .nearest || self == .followers }
  }

  /// The settings that may be out of range.
  package enum Name: String, Hashable, Sendable {
    case attemptTimeout, operationDeadline, maximumAttempts, firstBackoff, longestBackoff, openLoopSessions, queueLimit
    case longestScan, serverAvoidance, maximumQueueing
  }

  /// The documented defaults.
  package init() {}

  func validate() throws(LoadError) {
    guard attemptTimeout > .zero else { throw .badSetting(.attemptTimeout) }
    guard operationDeadline > .zero else { throw .badSetting(.operationDeadline) }
    guard maximumAttempts >= 1 else { throw .badSetting(.maximumAttempts) }
    guard firstBackoff > .zero else { throw .badSetting(.firstBackoff) }
    guard longestBackoff >= firstBackoff else { throw .badSetting(.longestBackoff) }
    guard (1...1 << 24).contains(openLoopSessions) else { throw .badSetting(.openLoopSessions) }
    guard (1...1 << 24).contains(queueLimit) else { throw .badSetting(.queueLimit) }
    guard (1...1_000).contains(longestScan) else { throw .badSetting(.longestScan) }
    guard serverAvoidance >= .zero else { throw .badSetting(.serverAvoidance) }
    if let maximumQueueing, min(maximumQueueing.reads, maximumQueueing.writes) <= .zero {
      throw .badSetting(.maximumQueueing)
    }
  }
}
