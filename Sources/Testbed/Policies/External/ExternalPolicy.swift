import Raft

/// `external`: a policy in any language. A command reads one observation a line as JSON from its standard input and
/// answers each with its actions, a JSON list on one line, on its standard output.
///
/// The simulation waits for the answer, in wall-clock time, up to ``Settings/timeout``. What goes wrong is a
/// ``PolicyFault`` of that epoch, the epoch has no actions, and the run goes on:
///
/// * no answer in time, an answer that is too long or that ``ActionJSON`` does not take: after the third such epoch in
///   a row the command is killed, and started again for the next epoch;
/// * a command that has ended or cannot be started is started again for the next epoch;
/// * there is one restart in a run. When it is used up and either happens again, the command is left off: no more
///   epochs are sent to it, and ``PolicyFault/leftOff`` is the last fault.
///
/// Standard error goes to ``errorSink``, and its last line is reported when the command ends. The command and all that it
/// started end with this object.
///
/// A run with an external policy can be repeated only as far as the command answers alike and in time.
package final class ExternalPolicy: MembershipPolicy {
  /// The name that specs use.
  package static let name = "external"
  /// What it does, in one line.
  package static let summary = "runs a command that reads observations and writes actions as JSON lines"

  /// What may be set.
  package struct Settings: Hashable, Sendable {
    /// The command and its arguments; it is looked up in `PATH`.
    package var command: [String]
    /// How long an answer may take; by default 5 s.
    package var timeout: TimeSpan
    /// How many epochs to come the command is told about; by default none.
    package var lookahead: Lookahead
    /// The longest answer that is read, in bytes; by default ``ActionJSON/longestAnswer``.
    package var longestAnswer: Int
    /// The events that the command is woken for; by default none.
    package var wakeUps: Set<PolicyEvent.Kind> = []

    /// Makes settings.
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

  /// Epochs in a row without a useful answer after which the command is started again.
  package static let failuresBeforeRestart = 3

  private enum State {
    case toStart
    case atWork(LineExchange)
    case leftOff
  }

  /// The settings.
  package let settings: Settings
  /// Takes the command's standard error.
  package var errorSink: (ArraySlice<UInt8>) -> Void = { _ in }
  /// Called before each decision of the command with what it is sent, which wrappers may have changed.
  package var observationSink: (Observation) -> Void = { _ in }
  /// Called after each decision with the command's own actions.
  package var replySink: ([ProposedAction], Observation) -> Void = { _, _ in }
  /// Why the command could not be started, or ended before its first reply.
  package private(set) var startFailure: PolicyFault?
  /// Whether the command has been sent an observation.
  package private(set) var wasAsked = false
  private var wakeUpFilter = WakeUpFilter()
  private var hasReplied = false
  private var state = State.toStart
  private var hasRestarted = false
  private var failuresInARow = 0
  private var faults: [PolicyFault] = []

  /// Creates the policy; the command starts with the first observation.
  package init(_ settings: Settings) { self.settings = settings }

  deinit {
    if case .atWork(let conversation) = state { conversation.end() }
  }

  /// As the settings say.
  package var lookahead: Lookahead { settings.lookahead }

  package var wakeUps: Set<PolicyEvent.Kind> { settings.wakeUps }

  package var external: ExternalPolicy? { self }

  package func react(to observation: Observation) -> [ProposedAction] { decide(observation) }

  /// The command's actions; empty if it does not respond.
  package func decide(_ observation: Observation) -> [ProposedAction] {
    guard let view = wakeUpFilter.filter(observation, wakeUps: wakeUps) else { return [] }
    wasAsked = true
    observationSink(view)
    let actions = ask(view)
    replySink(actions, view)
    return actions
  }

  /// Starts the command without asking it, to set ``startFailure`` if it or its script is missing.
  ///
  /// Its input stays open meanwhile, because a working policy may exit with an error at the end of its input.
  package func probe() {
    do { try conversation()?.requireRunning(milliseconds: 1_000) } catch { record(error) }
  }

  private func ask(_ observation: Observation) -> [ProposedAction] {
    do {
      guard let conversation = try conversation() else { return [] }
      let milliseconds = max(1, Int(settings.timeout.nanoseconds / 1_000_000))
      let answer = try conversation.ask(ObservationJSON.encode(observation), milliseconds: milliseconds)
      hasReplied = true
      let actions = try Self.decoded(answer, in: observation)
      failuresInARow = 0
      return actions
    } catch {
      record(error)
      return []
    }
  }

  /// What went wrong since the last call.
  package func takeFaults() -> [PolicyFault] {
    defer { faults.removeAll() }
    return faults
  }

  /// The command at work, started when need be; nil when it has been left off.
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
  ) throws(PolicyFault) -> [ProposedAction] {
    do {
      return try ActionJSON.decode(answer, in: observation)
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
