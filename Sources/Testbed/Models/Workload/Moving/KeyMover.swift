import Raft
import RaftKeyValue

/// Migrates keys between groups from one routing to the next, without I/O. It sends requests to the groups' leaders,
/// one at a time, until every key is in its new group.
///
/// The host calls ``start(at:)`` once, ``receive(_:from:at:)`` with every reply, ``advance(to:)`` when ``nextDeadline``
/// is reached, and after each of them delivers and clears ``sends``.
///
/// The receiving groups learn the routing first. Then each group that loses keys sets them aside, and they are
/// transferred part by part. The mover keeps no essential state: every request is idempotent, so requests are retried
/// until they get a reply, and another mover may start over at any time. A moving key is unavailable from when its old
/// group sets it aside until its new group has received all parts. For clients that already know the new routing, so
/// are the moving keys of groups whose turn is still to come.
package struct KeyMover: Sendable {
  /// The movers' client ID, which no client has.
  package static let client = ClientID(.max)

  /// A request on its way to a server.
  package struct Send: Hashable, Sendable {
    package var to: NodeID
    package var request: ShardRequest
  }

  /// How much a move has transferred so far.
  package struct Progress: Hashable, Sendable {
    /// Keys installed in their new group.
    package var keys = 0
    package var parts = 0
    /// Requests sent, repeated ones included.
    package var requests = 0
  }

  /// The routing that was in force.
  package let old: KeyRouter
  /// The routing that is to be in force.
  package let new: KeyRouter
  /// Requests to deliver, in order; the host clears it.
  package var sends: ContiguousArray<Send> = []
  /// When ``advance(to:)`` is to be called next; `distantFuture` when nothing is to come.
  package private(set) var nextDeadline = Instant.distantFuture
  package private(set) var progress = Progress()

  private let settings: KeyMoverSettings
  private var steps: MoveSteps
  /// Each group's servers in the order in which to ask them, and its presumed leader. A server that was asked goes last,
  /// so that neither dead servers nor one with a stale hint keep the others from being asked.
  private var servers: [GroupID: [NodeID]]
  private var leaders: [GroupID: NodeID] = [:]
  private var sequence: SequenceNumber
  private var state = State.idle
  /// The requests that timed out since a leader last replied.
  private var unanswered = 0
  /// Backs off like TCP's retransmission timer: a part may take longer to replicate than the first timeout, and each
  /// retry is replicated too.
  private var timeout: TimeSpan
  private var sentAt = Instant.zero

  private enum State: Sendable {
    case idle
    /// Waits for a server's reply.
    case waiting(NodeID)
    /// Backs off before a retry.
    case pausing
    case done
  }

  /// Makes a mover.
  ///
  /// - Parameters:
  ///   - old: The routing in force in all of its groups.
  ///   - new: The routing that follows it: one with a group more or less.
  ///   - servers: Each group's servers to ask, nearest first; those of all groups of both routings, none empty.
  ///   - settings: How long to wait.
  package init(
    from old: KeyRouter, to new: KeyRouter, servers: [GroupID: [NodeID]], settings: KeyMoverSettings = .init()
  ) {
    precondition(
      (old.groups + new.groups).allSatisfy { servers[$0]?.isEmpty == false }, "a group's servers are not named")
    self.old = old
    self.new = new
    self.settings = settings
    timeout = settings.attemptTimeout
    steps = MoveSteps(from: old, to: new)
    self.servers = servers
    // Replies to an earlier mover's requests match none of this mover's sequence numbers.
    sequence = SequenceNumber(new.version.rawValue << 32)
  }

  /// Whether every key is where the new routing has it.
  package var isDone: Bool { if case .done = state { true } else { false } }

  // MARK: Inputs

  /// Begins; a second call does nothing.
  package mutating func start(at now: Instant) {
    if case .idle = state { ask(at: now) }
  }

  /// Advances the mover's time to `now`.
  package mutating func advance(to now: Instant) {
    guard now >= nextDeadline else { return }
    if case .waiting = state, let step = steps.current {
      let wasLeader = leaders.removeValue(forKey: step.group) != nil
      unanswered += 1
      // Dead servers must not prolong the search for the leader, so back off only once per round of them.
      if step.carriesKeys, wasLeader || unanswered.isMultiple(of: servers[step.group]!.count) {
        timeout = min(timeout * 2, settings.attemptTimeout * 32)
      }
    }
    ask(at: now)
  }

  /// Replaces a group's servers after a membership change, unless there are none.
  package mutating func setServers(_ nodes: [NodeID], of group: GroupID) {
    if !nodes.isEmpty { servers[group] = nodes }
  }

  /// Handles a server's reply.
  package mutating func receive(_ reply: ClientReply, from server: NodeID, at now: Instant) {
    guard reply.client == KeyMover.client, reply.sequence == sequence, case .waiting(server) = state,
      let group = steps.current?.group
    else { return }
    switch reply.outcome {
    case .sharded(let answer):
      leaders[group] = server
      unanswered = 0
      handleAnswer(answer, at: now)
    case .redirect(let hint?), .unknown(let hint?):
      let isNew = hint != server && leaders[group] != hint
      leaders[group] = hint == server ? nil : hint
      if isNew { ask(at: now) } else { pause(at: now) }
    case .redirect(nil), .unknown(nil):
      leaders[group] = nil
      pause(at: now)
    case .busy, .overloaded:
      // The others would only redirect to it, or be dead.
      leaders[group] = server
      pause(at: now)
    case .done, .moved, .sessionExpired:
      pause(at: now)
    }
  }

  // MARK: Steps

  private mutating func handleAnswer(_ answer: ShardResponse, at now: Instant) {
    if case .install(let part)? = steps.current, answer == .done {
      progress.keys += part.keyCount
      progress.parts += 1
      timeout = max(settings.attemptTimeout, min(timeout, (now - sentAt) * 2))
    }
    guard steps.handleAnswer(answer) else { return pause(at: now) }
    ask(at: now)
  }

  /// Sends the request of the current step.
  private mutating func ask(at now: Instant) {
    guard let step = steps.current else {
      state = .done
      nextDeadline = .distantFuture
      return
    }
    sequence = SequenceNumber(sequence.rawValue + 1)
    let order = servers[step.group]!
    let target = leaders[step.group] ?? order[0]
    servers[step.group] = order.filter { $0 != target } + order.filter { $0 == target }
    sends.append(
      Send(to: target, request: ShardRequest(mover: KeyMover.client, sequence: sequence, order: step.order(old, new))))
    progress.requests += 1
    state = .waiting(target)
    // A follower redirects immediately, so the first round of a search needs no time to replicate a part.
    let mayReplicate = leaders[step.group] != nil || unanswered >= order.count
    sentAt = now
    nextDeadline = now + (step.carriesKeys && mayReplicate ? timeout : settings.attemptTimeout)
  }

  private mutating func pause(at now: Instant) {
    state = .pausing
    nextDeadline = now + settings.pause
  }
}

/// The timeouts of key migration.
package struct KeyMoverSettings: Hashable, Sendable {
  /// The initial timeout after which a request is retried; positive.
  package var attemptTimeout: TimeSpan = .seconds(2)
  /// The backoff after a rejection; positive.
  package var pause: TimeSpan = .milliseconds(50)

  /// The documented defaults.
  package init() {}
}
