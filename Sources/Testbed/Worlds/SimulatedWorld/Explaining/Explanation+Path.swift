import Raft
import RaftExperimentEngine
import RaftSimulation
import RaftTraces

extension Explanation {
  /// The maximum number of messages and fsyncs that are kept in addition to those on the critical path.
  static let contextLimit = 20_000

  /// Converts a finished path to the run's names, and to microseconds rounded as in the traces.
  init(_ subject: ReplaySubject, _ path: CriticalPath) {
    let (trace, names) = (path.trace, path.names)
    let (start, end) = (path.cursor, path.steps.first?.end ?? path.cursor)
    func offset(_ time: Instant) -> Int64 { (time.inMicroseconds - start.inMicroseconds).nanoseconds / 1_000 }

    func convert(_ steps: [CriticalPath.Step]) -> [Step] {
      steps.reversed().map { step in
        Step(
          start: offset(step.start), end: offset(step.end), part: step.part,
          location: names.name(of: step.location, at: step.end), detail: step.detail, isInFlight: step.isInFlight,
          cause: step.cause?.kind ?? step.part, reason: step.cause?.reason)
      }.filter { $0.length > 0 }
    }

    var (messages, omitted) = ([Message](), 0)
    for (id, message) in trace.messages.enumerated() {
      let isCritical = path.messages.contains(id)
      guard isCritical || (start <= message.sent && message.sent < end) else { continue }
      guard isCritical || messages.count < Self.contextLimit else {
        omitted += 1
        continue
      }
      let time = message.sent + .nanoseconds(1)
      messages.append(
        Message(
          kind: message.name, from: names.name(of: message.from, at: time),
          to: names.name(of: message.to, at: time), bytes: message.bytes, term: message.term?.rawValue,
          round: message.term == nil ? nil : message.round, sent: offset(message.left ?? message.sent),
          arrived: message.arrived.map(offset), isCritical: isCritical))
    }

    var syncs: [(node: String, start: Int64, end: Int64)] = []
    for turn in trace.turns where syncs.count < Self.contextLimit {
      guard let sync = turn.sync, sync.end > start, sync.start < end else { continue }
      syncs.append((names.name(of: .node(turn.node), at: turn.at), offset(max(sync.start, start)), offset(sync.end)))
    }

    var marks: [Mark] = []
    for crash in trace.crashes where start.inMicroseconds <= crash.at.inMicroseconds && crash.at <= end {
      let (name, isRevoked) = names.loss(of: crash.node, at: crash.at)
      marks.append(Mark(at: offset(crash.at), node: name, isLoss: true, text: isRevoked ? "revoked" : "down"))
    }
    for case (_, .elected(let node, let term, let at)) in trace.leadership where start <= at && at <= end {
      let name = names.name(of: .node(node), at: at)
      marks.append(Mark(at: offset(at), node: name, isLoss: false, text: "leads term \(term.rawValue)"))
    }

    self.init(
      subject: subject, steps: convert(path.steps), stepsAhead: convert(path.stepsAhead), messages: messages,
      omittedMessages: omitted,
      syncs: syncs, marks: marks.sorted { $0.at < $1.at })
    // Between regions, ordinary propagation can take longer than the queue that made the operation slow.
    let large = causes.filter { $0.part == cause?.part || $0.length * 4 >= duration }
    bottleneck = large.compactMap { Bottleneck(of: $0.part, on: path) }.first
    if case .operation(let row) = subject {
      siteOutage = SiteOutage(during: row, TraceSpan(start, end), in: trace, names: names.names)
    }
  }
}
