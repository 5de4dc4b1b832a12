import Raft
import RaftBase
import RaftExperimentEngine
import RaftKeyValue
import RaftSimulatedWorld
import RaftTraces
import RaftWorkload

extension Render {
  /// The subject, its cause, the parts of its duration, and its critical path.
  static func explanation(_ explanation: Explanation) -> String {
    var parts = TextTable([.left("part"), .right("ms"), .right("share")])
    for (part, length) in explanation.parts {
      parts.add([part.rawValue, exactMilliseconds(length), share(length, of: explanation)])
      guard part == .clientQueue else { continue }
      for (part, length) in explanation.partsAhead where part != .clientQueue {
        parts.add(["  behind \(part.rawValue)", "(\(exactMilliseconds(length)))"])
      }
    }
    parts.addRule()
    parts.add(["total", exactMilliseconds(explanation.duration)])
    var path = TextTable([.right("at ms"), .right("ms"), .left("part"), .left("where"), .left("what")])
    var lastReason: String?
    for step in explanation.steps {
      let what = step.reason == lastReason ? step.detail : detail(of: step)
      if step.part != .nicQueue { lastReason = step.reason }
      path.add([
        exactMilliseconds(step.start), exactMilliseconds(step.length), step.part.rawValue, step.location,
        what,
      ])
    }
    var lines = [title(of: explanation), "cause: \(cause(of: explanation))"]
    if let bottleneck = explanation.bottleneck,
      let (part, length) = explanation.causes.dropFirst().first(where: { $0.part == bottleneck.cause })
    {
      lines.append("also: \(part.rawValue), \(share(length, of: explanation)); \(mainFlow(of: bottleneck))")
    }
    if let outage = explanation.siteOutage {
      lines.append(
        "outage of \(outage.site): none of its \(outage.kind.rawValue)s succeeded for \(seconds(outage.duration, decimals: 3)) s, "
          + "unlike those of \(outage.servedSites.joined(separator: ", "))")
    }
    if let bottleneck = explanation.bottleneck { lines += ["", traffic(at: bottleneck)] }
    return (lines + ["", parts.text, "", path.text]).joined(separator: "\n")
  }

  private static func traffic(at bottleneck: Bottleneck) -> String {
    var table = TextTable([.left("sender"), .left("traffic"), .right("bytes"), .right("share"), .left("to")])
    for flow in bottleneck.flows {
      let more = flow.receivers.count > 4 ? " and \(flow.receivers.count - 4) more" : ""
      table.add([
        flow.sender, flow.kind, count(flow.bytes), share(flow, of: bottleneck),
        flow.receivers.prefix(4).joined(separator: ", ") + more,
      ])
    }
    return table.text
  }

  /// What a step did, and why, unless that is evident.
  static func detail(of step: Explanation.Step) -> String {
    guard let reason = step.reason, step.part != .nicQueue else { return step.detail }
    return "\(step.detail), because \(reason)"
  }

  static func title(of explanation: Explanation) -> String {
    let start = seconds(explanation.start - .zero, decimals: 6)
    let duration = exactMilliseconds(explanation.duration)
    switch explanation.subject {
    case .operation(let row):
      return "\(row.operation.rawValue) from \(row.site) at \(start) s: \(duration) ms, \(row.outcome.rawValue), "
        + "\(row.attempts) attempt\(row.attempts == 1 ? "" : "s")"
    case .election(let row, let number):
      return "election \(number) (\(row.trigger.rawValue)) at \(start) s: \(row.newLeader) won term "
        + "\(row.term.rawValue) after \(duration) ms"
    }
  }

  /// The root cause, and its longest step or the traffic behind it.
  static func cause(of explanation: Explanation) -> String {
    guard let (part, length, step) = explanation.cause else { return "none, since it took no time" }
    let isQueued = part != .clientQueue && explanation.stepsAhead.contains { $0.cause == part }
    let head =
      "\(part.rawValue), \(share(length, of: explanation))\(isQueued ? " with the client queue behind it" : "")"
    if let bottleneck = explanation.bottleneck, bottleneck.cause == part {
      return "\(head); \(mainFlow(of: bottleneck))"
    }
    return "\(head); \(step.reason ?? "longest at \(step.location): \(step.detail)")"
  }

  private static func mainFlow(of bottleneck: Bottleneck) -> String {
    let flow = bottleneck.flows[0]
    return "\(bottleneck.resource) carried \(share(flow, of: bottleneck)) \(flow.kind) from \(flow.sender)"
  }

  private static func share(_ flow: Bottleneck.Flow, of bottleneck: Bottleneck) -> String {
    fraction(Int128(flow.bytes) * 100, of: Int128(bottleneck.bytes), decimals: 1) + " %"
  }

  private static func exactMilliseconds(_ microseconds: Int64) -> String {
    FixedDecimals.text(microseconds, decimals: 3)
  }

  private static func share(_ length: Int64, of explanation: Explanation) -> String {
    fraction(Int128(length) * 100, of: Int128(max(1, explanation.duration)), decimals: 1) + " %"
  }
}
