/// Every span of the core that derives from the election timeout or the heartbeat interval, with its reason.
struct Timeouts {
  fileprivate let shortest: TimeSpan
  fileprivate let longest: TimeSpan
  fileprivate let heartbeat: TimeSpan

  /// How long a voter ignores candidates after it has heard a leader. No follower can have timed out sooner.
  var stickiness: TimeSpan { shortest }
  /// How long a leader counts on a member that it has not heard from. After that, the member may be campaigning.
  var response: TimeSpan { shortest }
  /// When a silent member counts as down. A running one would have campaigned by then.
  var silence: TimeSpan { longest }
  /// A member that is silent for longer has missed a heartbeat.
  var heartbeatGap: TimeSpan { heartbeat + heartbeat / 2 }
  /// A leadership transfer blocks writes, so it may take no longer than an election would.
  var leadershipTransfer: TimeSpan { shortest }
  /// How long its target may take to show that it could be elected. A slower one would not win within an election timeout.
  var transferCheck: TimeSpan { shortest }
  /// How long a leader that cannot serve tries to transfer leadership, before it makes way for an election. That is two attempts.
  var stranded: TimeSpan { longest * 2 }
  /// The time between the starts of two transfers, which leaves half of it for writes.
  var transferRetry: TimeSpan { shortest * 2 }
  /// A successor may lag by one or two such spans. It could not fetch more within a transfer.
  var successorLag: TimeSpan { shortest / 2 }
  /// How long a voter with a higher priority must be fit before it takes over. By then a crash at its start would have been noticed.
  var takeover: TimeSpan { longest * 2 }
  /// The same under a leader with priority 0. It suffices to notice that a node has exited after its own transfer.
  var reluctantLeader: TimeSpan { heartbeatGap * 2 }
  /// A longer gap between the heartbeats of two leaders was an election timeout, and not a transfer.
  var failedLeader: TimeSpan { shortest * 3 / 4 }
  /// A write that takes longer delays the group more than a crash would.
  var slowWrite: TimeSpan { shortest }
  /// When storage counts as stalled: later than a slow disk responds, but much sooner than an operator.
  var stalledWrite: TimeSpan { longest * 2 }
  /// The shortest wait before bulk data is sent again. The first copy may only be queued.
  var retransmission: TimeSpan { shortest }
  /// How long a delegate may deliver no entries. It is down by then, or of no more use than if it were.
  var backlogDelivery: TimeSpan { longest }
  /// The span over which a member must gain on the log. It is long enough to hide the slow start of its feed.
  var backlogGain: TimeSpan { longest * 2 }
  /// The time between a member's requests to its delegate. Heartbeats are the timer, and one may be early.
  var fetchRequest: TimeSpan { heartbeat * 3 / 4 }
  /// How often members may move to a relay with a shorter path.
  var reassignment: TimeSpan { shortest }
  /// Direct copies to a member that has lost its relay are ordinary replication once they have fitted for this long.
  var probation: TimeSpan { heartbeat * 32 }
  /// How long a member remembers a secretary, which probes it once in eight heartbeats, but not during an election.
  var knownSecretary: TimeSpan { heartbeat * 8 + longest * 2 }
  /// How long a membership procedure waits for members to report, which covers an election.
  var membershipGrace: TimeSpan { longest }
  /// How long before a voter's machine ends its replacement must begin, to get through both phases despite two elections.
  var lastChange: TimeSpan { longest * 5 }
}

extension Settings {
  @inline(__always)
  var timeouts: Timeouts {
    Timeouts(shortest: electionTimeout.lowerBound, longest: electionTimeout.upperBound, heartbeat: heartbeatInterval)
  }
}
