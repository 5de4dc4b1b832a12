import Raft
import RaftNetns
import RaftNetworkModel
import RaftTraces

/// Formats the results of capture analysis as text.
enum CaptureRendering {
  /// A table of the links and a verdict.
  static func text(of report: LinkReport) -> String {
    var table = TextTable([
      .left("from"), .left("to"), .right("packets"), .right("delay ms"), .right("p50 ms"), .right("p99 ms"),
      .right("p50 error us"), .right("p99 error us"), .right("loss %"), .right("lost %"), .right("Mbit/s"),
      .left("verdict"),
    ])
    for row in report.rows { table.add(cells(of: row)) }
    return [table.text, "", verdict(on: report)].joined(separator: "\n")
  }

  private static func cells(of row: LinkRow) -> [String] {
    func milliseconds(_ span: TimeSpan?) -> String { span.map { Render.number($0.milliseconds, decimals: 3) } ?? "-" }
    func microseconds(_ span: TimeSpan?) -> String {
      span.map { Render.number(Double($0.nanoseconds) / 1_000, decimals: 1) } ?? "-"
    }
    func percent(_ ratio: Ratio?) -> String { ratio.map { Render.number($0.value * 100, decimals: 2) } ?? "-" }
    return [
      row.from, row.to, Render.count(row.packets), milliseconds(row.delay), milliseconds(row.measured?.p50),
      milliseconds(row.measured?.p99), microseconds(row.error?.p50), microseconds(row.error?.p99), percent(row.loss),
      percent(row.lossMeasured),
      row.bandwidthMeasured.map { Render.number(Double($0.bitsPerSecond) / 1e6, decimals: 2) } ?? "-",
      row.verdict.rawValue + (row.detail.map { ": \($0)" } ?? ""),
    ]
  }

  private static func verdict(on report: LinkReport) -> String {
    let bounds = "median within \(report.bounds.p50), 99th percentile within \(report.bounds.p99)"
    let strays = report.strays
    let share = Render.number(100 * Double(strays.count) / Double(max(strays.packets, 1)), decimals: 2)
    let others = "\(share) % of \(Render.count(strays.packets)) packets were off by more than \(report.bounds.p99)"
    let wrong = report.rows.count { $0.verdict != .ok && $0.verdict != .unchecked }
    return switch report.outcome {
    case .asConfigured: "links: as configured (\(bounds)); \(others)"
    case .wrong:
      "links: \(wrong) of \(report.rows.count) NOT as configured (\(bounds)); \(others): the run is invalid"
    case .unchecked: "links: unknown, too few packets crossed them"
    }
  }

  /// A table of the messages, with a block and a subtotal per role.
  static func text(of tally: MessageTally) -> String {
    var table = TextTable([.left("role"), .left("message"), .right("frames"), .right("bytes"), .right("share %")])
    let total = max(tally.lines.reduce(0) { $0 + $1.bytes }, 1)
    func add(_ role: String, _ message: String, _ lines: [MessageTally.Line]) {
      let bytes = lines.reduce(0) { $0 + $1.bytes }
      let share = Render.number(100 * Double(bytes) / Double(total), decimals: 1)
      table.add([role, message, Render.count(lines.reduce(0) { $0 + $1.frames }), Render.count(bytes), share])
    }
    var roles: [String] = []
    for line in tally.lines where roles.last != line.role { roles.append(line.role) }
    for role in roles {
      let lines = tally.lines.filter { $0.role == role }
      add(role, "all", lines)
      for line in lines { add("", line.message, [line]) }
      table.addRule()
    }
    add("all", "all", tally.lines)
    return table.text
  }

  /// One sentence for each thing that could not be decoded.
  static func remarks(on tally: MessageTally) -> [String] {
    let streams = tally.streams
    let remarks = [
      (streams.encrypted, "streams are encrypted: TLS traffic cannot be decoded"),
      (streams.unreadable, "streams use another protocol, or contain no frame boundary"),
      (streams.recoveries, "searches for a frame boundary after missing packets"),
      (streams.skippedBytes, "bytes of readable streams are missing or precede such a boundary"),
      (streams.undecodable, "whole frames cannot be decoded"),
      (tally.unarrived, "frames were not seen to arrive"),
    ]
    let text = remarks.filter { $0.0 > 0 }.map { "\(Render.count($0.0)) \($0.1)" }
    return tally.lines.isEmpty ? ["no message was found"] + text : text
  }
}
