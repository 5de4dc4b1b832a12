import Raft

/// The keys of `group` that node files and specs share.
package enum GroupSettingsKeys {
  /// The keys in order. Only a spec gives `leader_home_after` a meaning, so the caller defines it.
  package static func fields<Root>(
    at path: any WritableKeyPath<Root, GroupSettings> & Sendable, leaderHomeAfter: Field<Root>
  ) -> [Field<Root>] {
    var all = fields.map { Field<Root>($0, at: path) }
    all.insert(leaderHomeAfter, at: all.firstIndex { $0.name == "bounded_age" }!)
    return all
  }

  private static var fields: [Field<GroupSettings>] {
    [
      Field(
        "heartbeat", .positiveDuration, \.raft.heartbeatInterval,
        "The time between two heartbeats of a leader; shorter than the election timeout."),
      Field(
        "election_timeout", timeout, \.raft.electionTimeout,
        "How long a follower waits for a leader before it campaigns; drawn from this range each time."),
      Field("pre_vote", .flag, \.raft.usesPreVote, "Whether a node asks for support before it raises its term."),
      Field(
        "check_quorum", .flag, \.raft.checksQuorum,
        "Whether a leader that hears from no quorum steps down, and voters that hear from a leader ignore candidates."),
      Field(
        "max_inflight", .integer(1...1_000_000), \.raft.maximumInflightMessages,
        "The maximum number of append messages in flight to one follower."),
      Field(
        "max_inflight_bytes", .positiveSize, \.raft.maximumInflightBytes,
        "The maximum payload in flight to one member or observer."),
      Field(
        "max_batch", .integer(1...1_000_000), \.raft.maximumEntriesPerMessage,
        "The maximum number of entries in one message."),
      Field(
        "max_batch_bytes", .positiveSize, \.raft.maximumBytesPerMessage,
        "The maximum payload of one message; a larger entry is sent alone."),
      Field(
        "max_uncommitted", .positiveSize, \.raft.maximumUncommittedBytes,
        "The maximum uncommitted payload; beyond it writes are rejected as busy."),
      Field(
        "max_queueing", Codec<TimeSpan>.positiveDuration.optional("none"), \.maximumQueueing,
        fallback:
          "`1s`; in a spec, the longer of `slo.read` and `slo.write`, or `clients.deadline`, if that is shorter, but at least `250ms`",
        "Admission control: the queueing delay beyond which a node rejects requests with a retry hint. A leader limits its "
          + "uncommitted writes so that they queue for no longer on their way to a quorum."),
      Field(
        "read_confirmation", readConfirmation, \.raft.readConfirmation,
        "How a leader makes sure that it still leads before it serves a read: `round` asks a quorum; `lease` trusts "
          + "clocks that drift apart by at most the bound."),
      Field(
        "read_leases", ReadLeaseKeys.codec, \.readLeaseKeys, fallback: "`none`",
        "Lets followers, learners and observers serve linearizable reads locally. It turns on the leader lease, and every "
          + "write waits for the most distant holder."),
      Field(
        "read_batch", .duration, \.raft.readBatchInterval,
        "The minimum interval between heartbeat rounds that only confirm reads; reads that arrive in between "
          + "share the next one."),
      Field(
        "read_index_interval", .positiveDuration, \.readIndexInterval,
        "The least time between two ReadIndex requests of a replica while an earlier one is in flight; reads that arrive in "
          + "between share the next one."),
      Field(
        "write_batch", .duration, \.raft.writeBatchInterval,
        "Group commit: how long new entries may wait for the previous batch to commit and for its clients to send "
          + "again, and how long a commit index may wait for entries to carry it."),
      Field(
        "thrift", .duration, \.raft.thriftInterval,
        "How long a busy leader may defer replication to members outside its last quorum: they get one batch per "
          + "interval, and no read rounds. If the quorum does not ack within a quarter of it, the leader sends to "
          + "all."
      ),
      Field(
        "busy_poll", busyPoll, \.busyPoll,
        "How long a real node polls for input instead of sleeping, while input arrives that often. "
          + "It lowers latency and uses up to one CPU core. "
          + "Simulated nodes ignore it."
      ),
      Field(
        "snapshot_every", Codec<Int>.integer(1...1_000_000_000).optional("never"), \.snapshotEvery,
        "A member takes a snapshot whenever it has applied this many entries since the last one."),
      Field(
        "keep_entries", .integer(0...1_000_000_000), \.keepEntries,
        "How many entries before a snapshot stay in the log for slow followers."),
      Field(
        "max_retained", .positiveSize, \.maximumRetainedBytes,
        "The most payload that stays in the log beyond `keep_entries`, for members and observers that lag. One that is "
          + "catching up may keep twice the snapshot's size if that is more."),
      Field(
        "witness_log", Codec<Int>.positiveSize.optional("auto").omitted { $0 == nil }, \.witnessLog, fallback: "`auto`",
        "The most payload that a witness keeps for a full voter that lags. `auto`: a third of its disk's free space, but at most a quarter "
          + "of its memory."),
      Field(
        "witness_overflow", Codec<Settings.WitnessOverflow>.words().omitted { $0 == .rejectWrites },
        \.raft.witnessOverflow, fallback: "`reject-writes`",
        "What happens beyond that limit while only one full voter keeps up. With `drop-entries` the group stays available, "
          + "but the loss of that voter's disk loses acknowledged writes."),
      Field(
        "snapshot_chunk", .positiveSize, \.raft.snapshotChunkBytes,
        "The maximum size of a snapshot chunk. Chunks are smaller on slower paths."),
      Field(
        "max_transfers", .integer(1...1_000), \.raft.maximumConcurrentTransfers,
        "How many members and observers may receive their state from one node concurrently."),
      Field(
        "promotion_lag", .integer(0...1_000_000_000), \.raft.promotionLag,
        "A learner is promoted once it lags by at most this many entries, and by less than an election timeout."),
      Field(
        "bounded_age", .positiveDuration, \.boundedAge,
        "The maximum staleness of a read with `read: bounded`."),
      Field("relay", relay, \.relay, fallback: "see the keys below", "Replication through secretaries and followers."),
    ]
  }

  private static let busyPoll = Codec<TimeSpan>.duration.limited(
    "a duration of", "at most \(DurationText.format(GroupSettings.longestBusyPoll))"
  ) {
    $0 <= GroupSettings.longestBusyPoll
  }

  private static let optIn = Codec<Bool>.flag.omitted { !$0 }

  private static let relay = Codec<RelayPlan>.section(
    {
      Section(fields: [
        Field(
          "reach", .choice([("site", .locality), ("group", .group)]), \.reach,
          "Which followers a secretary serves: those at its `site`, or first those and then the rest of the "
            + "`group`."),
        Field(
          "timeout", .positiveDuration, \.timeout,
          "How long the leader waits for overdue relayed entries, or for a silent relay, before it chooses another "
            + "route; less than half of the shortest election timeout."),
        Field(
          "acknowledgements", .words(), \.acknowledgements,
          "How followers ack relayed entries: `direct` to the leader, or `carried` by the secretary."),
        Field(
          "followers", optIn, \.followers, fallback: "`false`",
          "Whether, at each site without a secretary, one follower or learner relays entries to the others."),
      ])
    }, initial: { RelayPlan() })

  /// Two durations, the shorter one first.
  private static let timeout = Codec<ClosedRange<TimeSpan>>(
    type: "[duration, duration]",
    read: { node, key, reading in
      guard let items = node.items, items.count == 2 else {
        let found = node.items.map { "a list of \($0.count)" } ?? node.found
        reading.refuse(key, at: node.place, "found \(found), expected two durations such as [1s, 2s]")
        return nil
      }
      let least = Codec<TimeSpan>.positiveDuration.read(items[0], "\(key)[0]", reading)
      let most = Codec<TimeSpan>.positiveDuration.read(items[1], "\(key)[1]", reading)
      guard let least, let most else { return nil }
      guard least <= most else {
        reading.refuse(
          key, at: node.place,
          "found [\(items[0].found), \(items[1].found)], expected the shorter duration first")
        return nil
      }
      return least...most
    },
    write: { range in
      .list([.text(DurationText.format(range.lowerBound)), .text(DurationText.format(range.upperBound))])
    })

  /// `round`, or `{lease: 200ppm}`.
  private static let readConfirmation = Codec<Settings.ReadConfirmation>(
    type: "`round`, or `{lease: drift}`",
    children: { leaseSection.keys(defaults: LeaseDraft()) },
    read: { node, key, reading in
      if node.text == "round" { return .round }
      guard node.entries != nil else {
        reading.refuse(key, at: node.place, "found \(node.found), expected round, or {lease: 200ppm}")
        return nil
      }
      var draft = LeaseDraft()
      guard leaseSection.read(node, key, into: &draft, reading) else { return nil }
      return .lease(clockDriftPartsPerMillion: draft.drift)
    },
    write: { confirmation in
      switch confirmation {
      case .round: .text("round")
      case .lease(let drift): leaseSection.write(LeaseDraft(drift: drift))
      }
    })

  private struct LeaseDraft: Sendable {
    var drift = 0
  }

  private static var leaseSection: Section<LeaseDraft> {
    Section(fields: [
      Field("lease", drift, \.drift, isRequired: true, "How far the clocks of two members may drift apart.")
    ])
  }

  static let drift = Codec<Int>.parsed(
    "drift in ppm", expected: "a drift such as 200ppm, a whole number from 0ppm to 500000ppm", format: { "\($0)ppm" },
    { $0.hasSuffix("ppm") ? WholeNumber.parse(String($0.dropLast(3)), in: 0...500_000) : nil })
}
