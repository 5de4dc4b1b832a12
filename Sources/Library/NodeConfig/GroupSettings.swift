import Raft

/// The settings that all members of a group share.
package struct GroupSettings: Hashable, Sendable {
  /// The Raft settings, except for replication through secretaries.
  package var raft = Settings()
  /// How members replicate through secretaries.
  package var relay = RelayPlan()
  /// The sites whose replicas request read leases; nil for all.
  package var readLeaseSites: [String]?
  /// A member takes a snapshot whenever it has applied this many entries since the last one; nil means never.
  package var snapshotEvery: Int? = 10_000
  /// How many entries before a snapshot stay in the log for slow followers.
  package var keepEntries = 5_000
  /// The maximum payload bytes retained beyond that, for members and observers that are catching up.
  package var maximumRetainedBytes = 256 << 20
  /// The limit of a witness's log; nil if it follows from the machine.
  package var witnessLog: Int?
  /// The maximum staleness of a bounded read.
  package var boundedAge = TimeSpan.seconds(1)
  /// The queueing delay beyond which nodes reject requests as overloaded; nil admits all. The default is the clients' timeout:
  /// below it a queue causes no retries, and is fairer than rejections are.
  package var maximumQueueing: TimeSpan? = .seconds(1)
  /// The minimum interval between an observer's pipelined ReadIndex requests.
  package var readIndexInterval = TimeSpan.milliseconds(5)
  /// How long a real node polls for input instead of sleeping, while input arrives that often; zero disables polling.
  package var busyPoll = TimeSpan.zero

  /// Beyond this, the cost of waking a thread is negligible.
  package static let longestBusyPoll = TimeSpan.milliseconds(10)

  package init() {}

  /// ``raft`` combined with ``relay``.
  package var settings: Settings {
    var settings = raft
    if let witnessLog { settings.witnessLogBytes = witnessLog }
    settings.relayReach = relay.reach
    settings.relayTimeout = relay.timeout
    settings.acknowledgements = relay.acknowledgements
    settings.followersRelay = relay.followers
    return settings
  }

  /// The limit of a witness's log on a machine. The log is in memory too, and its disk also holds segments that await deletion.
  package func witnessLog(disk: Int, memory: Int) -> Int { witnessLog ?? min(disk / 3, memory / 4) }

  /// ``settings`` for a node at a site.
  package func settings(at site: String) -> Settings {
    var settings = settings
    if readLeaseSites?.contains(site) == false { settings.readLeases?.isHolder = false }
    return settings
  }
}

/// Replication through secretaries and followers.
package struct RelayPlan: Hashable, Sendable {
  /// Which followers a secretary serves.
  package var reach: Settings.RelayReach
  /// How long a secretary may be silent before the leader replicates directly.
  package var timeout: TimeSpan
  /// How followers ack relayed entries.
  package var acknowledgements: Settings.AcknowledgementRoute
  /// Whether a follower relays where there is no secretary.
  package var followers: Bool

  package init(_ settings: Settings = Settings()) {
    (reach, timeout) = (settings.relayReach, settings.relayTimeout)
    (acknowledgements, followers) = (settings.acknowledgements, settings.followersRelay)
  }
}
