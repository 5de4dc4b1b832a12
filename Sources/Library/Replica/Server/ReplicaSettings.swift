import Raft
import RaftStorage

/// How a server answers clients and when it takes snapshots.
package struct ReplicaSettings<State: ReplicatedState>: Hashable, Sendable {
  /// The number of applied entries between two snapshots; zero disables snapshots.
  package var snapshotEvery = 10_000
  /// The bytes of applied commands that trigger a snapshot before that count is reached, unless the last snapshot was
  /// larger.
  package var snapshotAfterBytes = 256 << 20
  /// The number of entries before a snapshot that are always retained for slow followers, and their maximum size in
  /// bytes.
  package var keepEntries = 5_000
  package var keepBytes = 64 << 20
  /// The most bytes of entries kept beyond that for lagging members and observers that are making progress. One that
  /// lags further is sent a snapshot. For a disconnected member, the limit is also the snapshot's size.
  package var maximumRetainedBytes = 256 << 20
  /// The most pending writes, and ReadIndex requests of other replicas; further writes are rejected as busy.
  package var maximumPending = 65_536
  /// The most pending reads; further ones are rejected as busy. If an election's backlog of a few seconds
  /// did not fit, rejecting its retries would take the CPU that should drain it.
  package var maximumPendingReads = 1 << 20
  /// The maximum number of entries that one turn applies. The rest waits for the next turn, so that a burst does not delay heartbeats.
  package var operationsPerTurn = 16_384
  /// The most waiting reads that one turn serves. Other replicas' reads wait for the turns of the leader and of every source
  /// above them. If those were long, each would release a burst that makes the next turn longer still.
  package var readsPerTurn: Int { max(1, operationsPerTurn / 8) }
  /// The queueing delay beyond which requests are rejected as overloaded; nil admits all. A leader applies it to the replication
  /// of writes, and a host to its own queues.
  package var maximumQueueing: TimeSpan?
  /// The minimum interval between a replica's ReadIndex requests while an earlier one is in flight.
  package var readIndexInterval: TimeSpan = .milliseconds(5)
  /// The maximum size in bytes of an incoming snapshot that is buffered in memory. For snapshots that are streamed, the
  /// host raises it to ``largestStoredSnapshot``.
  package var maximumSnapshotBytes = 1 << 30
  /// The maximum size in bytes of a snapshot that is only partly in memory at any time.
  package static var largestStoredSnapshot: Int { 1 << 40 }
  /// How long a batch of reads waits for its read index before it is rejected.
  package var readTimeout = TimeSpan.seconds(2)
  /// When to retry a read that timed out waiting for the CPU.
  var shedReadHint: TimeSpan { readTimeout / 4 }
  /// The maximum staleness of a bounded read: it reflects every operation that completed longer ago.
  package var boundedAge: TimeSpan = .seconds(1)
  /// Whether a follower serves linearizable reads with a read index of its leader instead of redirecting.
  package var servesFollowerReads = false
  /// Whether the sequence of applied commands is reported, for audits.
  package var reportsApplied = false
  /// Whether an observer reports the entries that it applied, for audits.
  package var reportsObserved = false
  /// Replaces encoded snapshots in simulations that measure transfer costs; nil uses real snapshots.
  package var snapshotModel: SnapshotModel?
  /// Lets the replicas of a simulated group share decoded commands; nil otherwise.
  package var commands: CommandCache<State.Input>?
  /// Whether requests are bundles, in a simulation with weighted operations; see ``ClientAddress/weight``.
  package var takesBundles = false
  /// Where a member writes snapshots; nil to keep them in memory.
  package var snapshotDirectory: SnapshotDirectory?
  /// What the state is created from.
  package var state: State.Setup

  /// The documented defaults.
  package init(_ state: State.Setup) { self.state = state }
}
