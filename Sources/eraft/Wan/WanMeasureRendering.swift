import Raft
import RaftNetns
import RaftNetworkModel

/// Renders the measurement of a switch as text and as JSON.
enum WanMeasureRendering {
  /// Parses one-way delays, such as `500us,1ms,10ms`; nil if one is invalid.
  static func delays(_ text: String) -> [TimeSpan]? {
    var delays: [TimeSpan] = []
    for word in text.split(separator: ",", omittingEmptySubsequences: false) {
      // Reuse the parser of the `link` command.
      guard !word.contains(" "), case .link(_, _, let model) = SwitchCommand(line: "link 0 0 delay=\(word)") else {
        return nil
      }
      delays.append(model.delay)
    }
    return delays
  }

  /// A table of the delays' errors, a line for each other measurement, and the verdict.
  static func text(_ report: MeasurementReport) -> String {
    var table = TextTable([
      .right("delay"), .right("packets"), .right("lost"), .right("p50 us"), .right("p90 us"), .right("p99 us"),
      .right("max us"), .left(""),
    ])
    for row in report.delays {
      let errors = [row.median, row.p90, row.p99, row.longest].map { Render.number($0.microseconds, decimals: 1) }
      let remark = row.isExact ? "exact" : row.isGood ? "good" : row.lost > 0 ? "lossy" : "late"
      table.add(["\(row.delay)", Render.count(row.packets), Render.count(row.lost)] + errors + [remark])
    }
    var lines = ["Error of one-way delays among \(report.hosts) hosts:", "", table.text, ""]
    if let loss = report.loss {
      let interval = [loss.interval.lowerBound, loss.interval.upperBound].map(percent).joined(separator: " to ")
      lines.append(
        "loss        \(percent(loss.measured)) of \(Render.count(loss.packets)), expected \(interval): \(word(loss.isGood))"
      )
    }
    let rates = [report.bandwidth.measured, report.bandwidth.configured].map { Render.number($0 / 1e6, decimals: 1) }
    lines.append("bandwidth   \(rates[0]) Mbit/s of \(rates[1]): \(word(report.bandwidth.isGood))")
    let cut = report.cut
    lines.append(
      "cut         \(cut.duringCut) packets passed; joined again, \(cut.arrivedAfter) of \(cut.sentAfter): "
        + word(cut.isGood))
    lines.append(
      "switch      \(report.scheduling.rawValue) class, \(report.totals.unwanted) packets dropped for lack of CPU time or memory"
    )
    lines.append("set-up      \(Render.number(report.setUp.milliseconds, decimals: 0)) ms")
    lines += ["", report.isGood ? "The links match their models." : "The links do not match their models."]
    return lines.joined(separator: "\n")
  }

  /// Everything that was measured.
  static func json(_ report: MeasurementReport) -> [String: Any] {
    var object: [String: Any] = [
      "hosts": report.hosts, "set_up_ms": report.setUp.milliseconds, "scheduling": report.scheduling.rawValue,
      "good": report.isGood, "dropped": report.totals.unwanted,
      "delays": report.delays.map { row in
        [
          "delay_ms": row.delay.milliseconds, "packets": row.packets, "lost": row.lost,
          "error_p50_us": row.median.microseconds, "error_p90_us": row.p90.microseconds,
          "error_p99_us": row.p99.microseconds, "error_max_us": row.longest.microseconds, "good": row.isGood,
        ] as [String: Any]
      },
      "bandwidth": [
        "configured_mbit_s": report.bandwidth.configured / 1e6, "measured_mbit_s": report.bandwidth.measured / 1e6,
        "good": report.bandwidth.isGood,
      ] as [String: Any],
      "cut": [
        "passed": report.cut.duringCut, "sent_after": report.cut.sentAfter, "arrived_after": report.cut.arrivedAfter,
        "good": report.cut.isGood,
      ] as [String: Any],
    ]
    if let loss = report.loss {
      object["loss"] =
        ["configured": loss.configured, "measured": loss.measured, "packets": loss.packets, "good": loss.isGood]
        as [String: Any]
    }
    return object
  }

  private static func percent(_ share: Double) -> String { Render.number(share * 100, decimals: 2) + " %" }

  private static func word(_ isGood: Bool) -> String { isGood ? "good" : "not good" }
}

extension TimeSpan {
  /// The length in microseconds.
  fileprivate var microseconds: Double { Double(nanoseconds) / 1e3 }
}
