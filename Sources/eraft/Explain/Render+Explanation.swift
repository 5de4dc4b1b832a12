import Raft
import RaftBase
import RaftExperimentEngine
import RaftKeyValue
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
    for step in explanation.steps {
      path.add([
        exactMilliseconds(step.start), exactMilliseconds(step.length), step.part.rawValue, step.location, step.detail,
      ])
    }
    return [title(of: explanation), "cause: \(cause(of: explanation))", "", parts.text, "", path.text]
      .joined(separator: "\n")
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

  /// The largest part, and its longest step.
  static func cause(of explanation: Explanation) -> String {
    guard let (part, length, step) = explanation.cause else { return "none, since it took no time" }
    let hasFailover = part == .election && explanation.steps.contains { $0.part == .failover }
    let isQueued = part != .clientQueue && explanation.stepsAhead.contains { $0.part == part }
    return "\(part.rawValue)\(hasFailover ? " and failover" : ""), \(share(length, of: explanation))"
      + "\(isQueued ? " with the client queue behind it" : ""); longest at "
      + "\(step.location): \(step.detail)"
  }

  private static func exactMilliseconds(_ microseconds: Int64) -> String {
    FixedDecimals.text(microseconds, decimals: 3)
  }

  private static func share(_ length: Int64, of explanation: Explanation) -> String {
    fraction(Int128(length) * 100, of: Int128(max(1, explanation.duration)), decimals: 1) + " %"
  }
}
