import Raft
import RaftKeyValue

/// Moves the keys that change groups from one routing to the next, without I/O: it asks the leaders of the groups, one
/// request at a time, until every key is where the new routing has it.
///
/// The host calls ``start(at:)`` once, ``receive(_:from:at:)`` with every reply, ``advance(to:)`` when ``nextDeadline``
/// is reached, and after each of them delivers and clears ``sends``.
///
/// Groups that get keys learn of the routing first, then each group that loses keys sets them aside, and they are
/// carried over part by part. Nothing of that depends on the mover's memory: all that a group is asked for takes effect
/// once, so that requests are repeated until they are answered, and another mover may begin anew at any time. A key that
/// moves waits from when its old group sets it aside until its new one has it all; to clients that know the new routing
/// by then, those of the groups whose turn is still to come wait too.
package struct KeyMover: Sendable {
  /// The name under which movers ask; no client has it.
  package static let client = ClientID(.max)

  /// A request on its way to a server.
  package struct Send: Hashable, Sendable {
    /// The server asked.
    package var to: NodeID
    /// What is asked.
    package var request: ShardRequest
  }

  /// What a move has carried so far.
  package struct Progress: Hashable, Sendable {
    /// Keys that were installed where they belong.
    package var keys = 0
    /// Their parts.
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
  /// What was carried so far.
  package private(set) var progress = Progress()

  private let settings: KeyMoverSettings
  private var steps: MoveSteps
  private var tables: [GroupID: ServerTable]
  private var sequence: SequenceNumber
  private var state = State.idle
  /// How many servers of the group are passed over, since they turned the request away.
  private var skipped = 0
  /// Backs off like TCP's retransmission timer: a part may take longer to replicate than the first timeout, and each
  /// retry is replicated too.
  private var timeout: TimeSpan

  private enum State: Sendable {
    case idle
    /// Waits for the answer of a server.
    case waiting(NodeID)
    /// Waits before it asks again.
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
    tables = servers.mapValues { ServerTable($0) }
    // Answers to an earlier mover's requests fit none of this one.
    sequence = SequenceNumber(new.version.rawValue << 32)
  }

  /// Whether every key is where the new routing has it.
  package var isDone: Bool { if case .done = state { true } else { false } }

  // MARK: Inputs

  /// Begins; a second call does nothing.
  package mutating func start(at now: Instant) {
    if case .idle = state { ask(at: now) }
  }

  /// Tells the mover that time has come to `now`.
  package mutating func advance(to now: Instant) {
    guard now >= nextDeadline else { return }
    if case .waiting(let server) = state, let group = steps.current?.group {
      tables[group]?.recordTimeout(of: server, at: now, avoidance: settings.serverAvoidance)
      if steps.current?.carriesKeys == true { timeout = min(timeout * 2, settings.attemptTimeout * 32) }
    }
    ask(at: now)
  }

  /// Takes a server's answer.
  package mutating func receive(_ reply: ClientReply, from server: NodeID, at now: Instant) {
    guard reply.client == KeyMover.client, reply.sequence == sequence, case .waiting(server) = state,
      let group = steps.current?.group
    else { return }
    tables[group]?.recordResponse(of: server)
    switch reply.outcome {
    case .sharded(let answer):
      tables[group]?.leader = server
      skipped = 0
      handleAnswer(answer, at: now)
    case .redirect(let hint?), .unknown(let hint?):
      let isNew = hint != server && tables[group]?.leader != hint
      tables[group]?.leader = hint == server ? nil : hint
      if isNew { ask(at: now) } else { askAnother(at: now) }
    case .redirect(nil), .unknown(nil):
      tables[group]?.leader = nil
      askAnother(at: now)
    case .busy, .overloaded, .done, .moved, .sessionExpired:
      pause(at: now)
    }
  }

  // MARK: Steps

  private mutating func handleAnswer(_ answer: ShardResponse, at now: Instant) {
    if case .install(let part)? = steps.current, answer == .done {
      progress.keys += part.keyCount
      progress.parts += 1
      let sent = nextDeadline - timeout
      timeout = max(settings.attemptTimeout, min(timeout, (now - sent) * 2))
    }
    guard steps.handleAnswer(answer) else { return pause(at: now) }
    ask(at: now)
  }

  /// Sends what the step at hand asks for.
  private mutating func ask(at now: Instant) {
    guard let step = steps.current, let table = tables[step.group] else {
      state = .done
      nextDeadline = .distantFuture
      return
    }
    sequence = SequenceNumber(sequence.rawValue + 1)
    let target = table.leader ?? table.pick(skipping: skipped, at: now)
    sends.append(
      Send(to: target, request: ShardRequest(mover: KeyMover.client, sequence: sequence, order: step.order(old, new))))
    progress.requests += 1
    state = .waiting(target)
    nextDeadline = now + (step.carriesKeys ? timeout : settings.attemptTimeout)
  }

  private mutating func askAnother(at now: Instant) {
    skipped += 1
    pause(at: now)
  }

  private mutating func pause(at now: Instant) {
    state = .pausing
    nextDeadline = now + settings.pause
  }
}

/// The timeouts of key migration.
package struct KeyMoverSettings: Hashable, Sendable {
  /// How long a request first waits for its answer before it is sent again; positive.
  package var attemptTimeout: TimeSpan = .seconds(2)
  /// The pause after a request was turned away; positive.
  package var pause: TimeSpan = .milliseconds(50)
  /// How long a server that did not answer in time is passed over when another one will do; not negative.
  package var serverAvoidance: TimeSpan = .seconds(2)

  /// The documented defaults.
  package init() {}
}
