import Raft
import RaftBase

/// A Raft group: who is in it at the start, and how its members behave.
package struct GroupPlan: Hashable, Sendable {
  /// How many groups there are at the start; more than one only in Multi-Raft.
  package var count = 1
  /// How many voters each site has, in the order of the spec; of each group, when there are several.
  package var voters: [SiteCount] = []
  /// How many learners each site has, in the order of the spec.
  package var learners: [SiteCount] = []
  /// How the members' instances are bought.
  package var market = Purchase.onDemand
  /// The site of the first leader; nil leaves it to the election.
  package var leader: String?
  /// How the members behave, replication through secretaries apart.
  package var raft = Settings()
  /// How members replicate through secretaries.
  package var relay = RelayPlan()
  /// A member takes a snapshot whenever it has applied this many entries since the last one; nil means never.
  package var snapshotEvery: Int? = 10_000
  /// How many entries before a snapshot stay in the log for slow followers.
  package var keepEntries = 5_000
  /// The most payload that stays in the log beyond that, for members and observers that are catching up.
  package var maximumRetainedBytes = 256 << 20
  /// How long a group of several may be led from elsewhere before leadership goes back to its home; nil means for ever.
  package var leaderHomeAfter: TimeSpan? = .seconds(5)
  /// How old the state may be that answers a bounded read.
  package var boundedAge = TimeSpan.seconds(1)
  /// The queueing delay beyond which nodes reject requests as overloaded; nil admits all. The default is the clients' timeout:
  /// below it a queue causes no retries, and is fairer than rejections are.
  package var maximumQueueing: TimeSpan? = .seconds(1)
  /// The least time between two pipelined ReadIndex requests of an observer.
  package var readIndexInterval = TimeSpan.milliseconds(5)
  /// For how long after a turn a real node looks for input instead of sleeping, while input comes that soon; zero: never.
  package var busyPoll = TimeSpan.zero

  /// Beside a wait that is longer, the time to wake a thread is nothing.
  package static let longestBusyPoll = TimeSpan.milliseconds(10)

  /// The documented defaults.
  package init() {}
}

/// Replication through secretaries.
package struct RelayPlan: Hashable, Sendable {
  /// Whom secretaries serve.
  package var reach = Settings().relayReach
  /// How long a secretary may be silent before the leader goes on directly.
  package var timeout = Settings().relayTimeout
  /// Which way followers answer what a secretary passed on.
  package var acknowledgements = Settings().acknowledgements

  /// The documented defaults.
  package init() {}
}

extension GroupPlan {
  /// How the members behave in every respect.
  package var settings: Settings {
    var settings = raft
    settings.relayReach = relay.reach
    settings.relayTimeout = relay.timeout
    settings.acknowledgements = relay.acknowledgements
    return settings
  }
}

/// A number of nodes at a site.
package struct SiteCount: Hashable, Sendable {
  /// The site's name.
  package var site: String
  /// How many.
  package var count: Int

  /// Makes a number of nodes at a site.
  package init(site: String, count: Int) {
    self.site = site
    self.count = count
  }
}
