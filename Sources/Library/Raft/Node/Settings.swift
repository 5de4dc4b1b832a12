/// The settings of one member. The defaults suit a group that spans regions.
public struct Settings: Sendable, Hashable {
  /// The range that election timeouts are drawn from; the lower bound is also how long a leader is sticky.
  public var electionTimeout: ClosedRange<TimeSpan> = .milliseconds(1_000)...(.milliseconds(2_000))
  /// The time between two heartbeats of a leader.
  public var heartbeatInterval: TimeSpan = .milliseconds(150)
  /// Whether a node runs a pre-vote before it increments its term (thesis, 9.6).
  public var usesPreVote = true
  /// Whether a leader steps down when it has not heard from a quorum for an election timeout, and voters ignore
  /// candidates while they hear from a leader (thesis, 6.2 and 4.2.3).
  public var checksQuorum = true
  /// The maximum number of entries in one append message.
  public var maximumEntriesPerMessage = 1_024
  /// The maximum payload bytes in one append message. A larger entry is sent on its own.
  public var maximumBytesPerMessage = 1 << 20
  /// The maximum number of append messages in flight to one follower.
  public var maximumInflightMessages = 256
  /// The maximum bytes of entries or snapshot data in flight to one member or observer, plus one message. Set it to at
  /// least the link's bandwidth-delay product, or catch-up cannot fill the link.
  public var maximumInflightBytes = 16 << 20
  /// The maximum uncommitted bytes; beyond it proposals are rejected.
  public var maximumUncommittedBytes = 64 << 20
  /// The maximum size of a snapshot chunk in bytes. Chunks are smaller on slower paths, and several are in flight at a time.
  public var snapshotChunkBytes = 256 << 10
  /// How many members and observers may receive their state from this node concurrently. Others wait, or go elsewhere.
  public var maximumConcurrentTransfers = 2
  /// A learner may be promoted when it lags the leader by at most this many entries, by default one full message. Under
  /// load, even a learner that keeps up lags by the entries in flight.
  public var promotionLag = 1_024
  /// The most bytes of entries that a witness keeps for a full voter that lags. It keeps them in memory and on disk.
  public var witnessLogBytes = 256 << 20
  /// What happens beyond that limit, while only one full voter keeps up.
  public var witnessOverflow = WitnessOverflow.rejectWrites
  /// The minimum interval between rounds started only for reads. Reads that arrive in between share the next round.
  public var readBatchInterval: TimeSpan = .milliseconds(1)
  /// The group commit window: how long after a batch was sent the next entries may wait to share a message and a write.
  /// They wait for that batch to commit, and then for its clients' next proposals, as long as those arrive promptly or
  /// load is high. A new commit index waits equally long to piggyback on entries, unless a member reads. Zero disables
  /// the wait, and a single client's proposals never wait.
  public var writeBatchInterval: TimeSpan = .zero
  /// How long a busy leader may defer replication to members outside its last quorum. They get one message of entries
  /// per interval, and no rounds for reads. Anything that the quorum has not acknowledged within a quarter of the
  /// interval is sent to all members. Nothing is deferred if the value is zero, or after an idle interval.
  public var thriftInterval: TimeSpan = .zero
  /// How the leader confirms its leadership before it serves a read.
  public var readConfirmation: ReadConfirmation = .round
  /// Lets other replicas serve linearizable reads locally; nil turns that off. `RaftService` holds the leases: in a group
  /// of bare nodes, this only turns on the leader lease.
  public var readLeases: ReadLeaseSettings?
  /// A leader steps down if its commit index stalls for this long while entries are pending, since its disk or a
  /// quorum's disks may have stalled. Nil disables this.
  public var commitStallTimeout: TimeSpan?

  /// How long relayed entries may be overdue, or a relay may be silent, before the leader chooses another
  /// route. It must be less than half of the shortest election timeout, so that no follower times out
  /// (rule L3).
  public var relayTimeout: TimeSpan = .milliseconds(450)
  /// Which followers secretaries serve.
  public var relayReach: RelayReach = .locality
  /// The route of followers' responses to relayed entries.
  public var acknowledgements: AcknowledgementRoute = .direct
  /// Whether, in each locality without a secretary, one follower or learner relays entries to the others. All acks then go
  /// directly to the leader.
  public var followersRelay = false
  /// The most copies that a follower relays. In a larger locality, those that it sends to relay to the others.
  package var relayFanOut = 4
  /// The maximum number of secretaries per leader.
  public var maximumSecretaries = 64
  /// The maximum number of observers that a member feeds.
  public var maximumFeeds = 1_024
  /// How long an observer's feed stays active without a request.
  public var feedExpiry: TimeSpan = .seconds(2)

  /// What happens when a witness's log is full of entries that only one full voter has.
  public enum WitnessOverflow: String, Sendable, Hashable, CaseIterable {
    /// The group rejects writes until a second full voter has caught up. It still changes its members.
    case rejectWrites = "reject-writes"
    /// The witness drops them, so the loss of one disk loses acknowledged writes.
    case dropEntries = "drop-entries"
  }

  /// Which followers secretaries serve.
  public enum RelayReach: String, Sendable, Hashable, CaseIterable {
    /// Only followers in the secretary's locality. The leader serves the others directly.
    case locality
    /// Followers in the secretary's locality first, then followers that have no local secretary.
    case group
  }

  /// The route of followers' responses to relayed entries (the two topologies of the elastic papers' prototypes).
  public enum AcknowledgementRoute: String, Sendable, Hashable, CaseIterable {
    /// Straight to the leader.
    case direct
    /// Through the secretary, which forwards them unmodified.
    case carried
  }

  /// How the leader confirms its leadership before it serves a read.
  public enum ReadConfirmation: Sendable, Hashable {
    /// A round started after the read arrived, acknowledged by a quorum.
    case round
    /// A lease measured from the sending of a round that a quorum acknowledged, shortened by the drift bound:
    /// clocks of two members may diverge by at most this many parts per million.
    case lease(clockDriftPartsPerMillion: Int)
  }

  /// The documented defaults.
  public init() {}

  /// These settings, with the changes that read leases and follower relays imply.
  package var effective: Settings {
    var settings = self
    if let readLeases {
      settings.readConfirmation = .lease(clockDriftPartsPerMillion: readLeases.clockDriftPartsPerMillion)
    }
    if followersRelay { settings.acknowledgements = .direct }
    return settings
  }
}
