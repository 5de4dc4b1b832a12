import Raft

/// `external`: a policy in any language. A command reads one JSON observation per line from standard input, and replies
/// to each with a one-line JSON list of actions on standard output.
///
/// The simulation waits for the reply up to ``Settings/timeout``, in wall-clock time. A failure is recorded as a
/// ``PolicyFault`` of that epoch, the epoch has no actions, and the run continues:
///
/// * after three consecutive epochs whose reply is late, too long or rejected by ``ActionJSON``, the command is killed,
///   and restarted for the next epoch;
/// * a command that has exited or cannot be started is restarted for the next epoch;
/// * a run allows one restart. If another is needed, the command is disabled: it gets no more observations, and
///   ``PolicyFault/leftOff`` is the last fault.
///
/// Standard error goes to ``errorSink``, and its last line is reported when the command exits. The command and its
/// child processes are terminated when this object is released.
///
/// A run with an external policy is reproducible only if the command replies deterministically and in time.
package final class ExternalPolicy: MembershipPolicy {
  /// The name that specs use.
  package static let name = "external"
  /// What it does, in one line.
  package static let summary = "runs a command that reads observations and writes actions as JSON lines"

  package struct Settings: Hashable, Sendable {
    /// The command and its arguments; it is looked up in `PATH`.
    package var command: [String]
    /// The reply timeout; by default 5 s.
    package var timeout: TimeSpan
    /// How many future epochs the command is told about; by default none.
    package var lookahead: Lookahead
    /// The maximum length of a reply, in bytes; by default ``ActionJSON/longestAnswer``.
    package var longestAnswer: Int
    /// The events that the command may be woken for. With nil, it is woken for those that it asks for.
    package var wakeUps: Set<PolicyEvent.Kind>?
    /// Whether nothing wakes any policy before its first decision.
    package var startsLate = false

    package init(
      command: [String], timeout: TimeSpan = .seconds(5), lookahead: Lookahead = .epochs(0),
      longestAnswer: Int = ActionJSON.longestAnswer
    ) {
      self.command = command
      self.timeout = timeout
      self.lookahead = lookahead
      self.longestAnswer = longestAnswer
    }
  }

  /// The command is restarted after this many consecutive epochs without a valid reply.
  package static let failuresBeforeRestart = 3

  private enum State {
    case toStart
    case atWork(LineExchange)
    case leftOff
  }

  package let settings: Settings
  /// Receives the command's standard error.
  package var errorSink: (ArraySlice<UInt8>) -> Void = { _ in }
  /// Called before each decision of the command with what it is sent, which wrappers may have changed.
  package var observationSink: (Observation, _ json: [UInt8]) -> Void = { _, _ in }
  /// Called after each decision with the command's own actions.
  package var replySink: ([ProposedAction], Observation) -> Void = { _, _ in }
  /// Why the command could not be started, or ended before its first reply.
  package private(set) var startFailure: PolicyFault?
  /// Whether the command has been sent an observation.
  package private(set) var wasAsked = false
  private var wakeUpFilter = WakeUpFilter()
  private var subscription: WakeUpSubscription
  private var hasReplied = false
  private var state = State.toStart
  private var hasRestarted = false
  private var failuresInARow = 0
  private var faults: [PolicyFault] = []

  /// Creates the policy; the command starts with the first observation.
  package init(_ settings: Settings) {
    self.settings = settings
    subscription = WakeUpSubscription(allowed: settings.wakeUps)
  }

  deinit {
    if case .atWork(let conversation) = state { conversation.end() }
  }

  package var lookahead: Lookahead { settings.lookahead }

  package var wakeUps: Set<PolicyEvent.Kind> { subscription.kinds }

  /// Caveats for the verdict.
  package var missedWakeUps: MissedWakeUps? { subscription.missedWakeUps }

  package var external: ExternalPolicy? { self }

  package func react(to observation: Observation) -> [ProposedAction] { decide(observation) }

  /// The command's actions; empty if it does not respond.
  package func decide(_ observation: Observation) -> [ProposedAction] {
    guard let view = wakeUpFilter.filter(observation, wakeUps: wakeUps) else { return [] }
    wasAsked = true
    let json = ObservationJSON.encode(view)
    observationSink(view, json)
    let actions = ask(view, json: json)
    replySink(actions, view)
    return actions
  }

  /// Starts the command without sending an observation, to set ``startFailure`` if it or its script is missing.
  ///
  /// Its input stays open meanwhile, because a working policy may exit with an error at the end of its input.
  package func probe() {
    do { try conversation()?.requireRunning(milliseconds: 1_000) } catch { record(error) }
  }

  private func ask(_ observation: Observation, json: [UInt8]) -> [ProposedAction] {
    do {
      guard let conversation = try conversation() else { return [] }
      let milliseconds = max(1, Int(settings.timeout.nanoseconds / 1_000_000))
      let answer = try conversation.ask(json, milliseconds: milliseconds)
      hasReplied = true
      let (actions, wakeUps) = try Self.decoded(answer, in: observation)
      if let wakeUps {
        let past = observation.decision > 0 || settings.startsLate ? [] : observation.events
        subscription.request(wakeUps, after: past.filter { $0.at < observation.at }.map(\.kind))
      }
      failuresInARow = 0
      return actions
    } catch {
      record(error)
      return []
    }
  }

  /// The faults since the last call.
  package func takeFaults() -> [PolicyFault] {
    defer { faults.removeAll() }
    return faults
  }

  /// The running command, which is started on demand; nil once it has been disabled.
  private func conversation() throws(PolicyFault) -> LineExchange? {
    switch state {
    case .leftOff: return nil
    case .atWork(let conversation): return conversation
    case .toStart:
      let conversation = try LineExchange(settings.command, longestLine: settings.longestAnswer, errorSink: errorSink)
      state = .atWork(conversation)
      return conversation
    }
  }

  private static func decoded(
    _ answer: [UInt8], in observation: Observation
  ) throws(PolicyFault) -> ActionJSON.Reply {
    do {
      return try ActionJSON.decodeReply(answer, in: observation)
    } catch {
      throw .badAnswer(error)
    }
  }

  private func record(_ fault: PolicyFault) {
    faults.append(fault)
    failuresInARow += 1
    switch fault {
    case .ended, .notStarted: if !hasReplied { startFailure = startFailure ?? fault }
    case .timedOut, .answerTooLong, .badAnswer, .leftOff: if failuresInARow < Self.failuresBeforeRestart { return }
    }
    if case .atWork(let conversation) = state { conversation.end() }
    failuresInARow = 0
    if hasRestarted {
      faults.append(.leftOff)
      state = .leftOff
    } else {
      hasRestarted = true
      state = .toStart
    }
  }
}
