import Raft

/// The life cycle of an instance that was requested for a new node, on the run's clock.
package struct InstanceRow: TraceRow {
  package var instance = 0
  package var node: String?
  package var role = NodeRole.observer
  package var group = ""
  package var site = ""
  package var market = ""
  package var requested = Instant.zero
  package var launched: Instant?
  package var started: Instant?
  package var ready: Instant?
  /// Until ``ready``.
  package var bytesReceived: Int?
  package var draining: Instant?
  package var warned: Instant?
  package var end = Instant.zero
  package var endedBy = InstanceEnd.endOfRun

  /// The time from the request until the node was ready, computed from the file's rounded times.
  package var timeToReady: TimeSpan? { ready.map { Fixed.span(from: requested, to: $0) } }

  /// Whether its node became ready before it began draining.
  package var hasServed: Bool { ready.map { $0 < draining ?? .distantFuture } ?? false }

  func serves(at time: Instant) -> Bool { ready.map { $0 <= time && time < draining ?? end } ?? false }

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .instances, row: "an instance that was requested for a secretary, an observer or a new member",
    notes: """
      Rows are in the order of the requests, and are written at the end of the run. The initial members have none. \
      The time of a step that was not reached is empty. Since format 4.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("instance", &instance, "the instance ID, as policies see it")
    column("node", &node, "its node; empty if none started")
    column("role", &role, "the role that it was requested for")
    column("group", &group, "the Raft group")
    column("site", &site, "its site")
    column("market", &market, "`spot` or `on-demand`")
    column("requested_s", &requested, .runClock, "when it was requested")
    column("launched_s", &launched, .runClock, "when it was launched, and billing began")
    column("started_s", &started, .runClock, "when it had booted, and its node started")
    column("ready_s", &ready, .runClock, "when its node had first caught up and could serve")
    var span = timeToReady
    column("time_to_ready_s", &span, .seconds, "`ready_s` - `requested_s`")
    column.require("ready_s - requested_s") { _ in span == timeToReady }
    column("bytes_to_ready", &bytesReceived, "the bytes that its node received until `ready_s`")
    column(
      "draining_s", &draining, .runClock,
      "when a secretary or observer stopped taking work, because of a notice or a dismissal")
    column("end_s", &end, .runClock, "when the instance or the request ended; at most the end of the load")
    column("ended_by", &endedBy, "what ended it; `user` is a policy, the budget or the removal of a member")
    column("warned_s", &warned, .runClock, "when its first rebalance recommendation or notice arrived")
  }
}
