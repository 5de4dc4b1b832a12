import Raft
import RaftRuntime
import RaftTraces
import RaftWorkload
import Synchronization

/// The results of a load: latencies and outcomes by kind of operation.
final class LoadSummary: Sendable {
  private struct Line {
    var kind: OperationKind
    var latency = LatencyHistogram()
    var failed = 0
    var unknown = 0
  }

  private struct State {
    var lines: [Line] = []
    /// When the load ended, counted from its beginning.
    var end: TimeSpan
  }

  private let warmup: TimeSpan
  private let state: Mutex<State>

  /// Operations that begin before the warm-up is over are not counted; no more begin after the duration.
  init(warmup: TimeSpan, duration: TimeSpan) {
    self.warmup = warmup
    state = Mutex(State(end: duration))
  }

  /// Records that the load was stopped early.
  func stopped(after span: TimeSpan) { state.withLock { $0.end = min($0.end, span) } }

  /// Counts an operation.
  func add(_ record: OperationRecord, since began: Instant) {
    guard record.intended - began >= warmup else { return }
    state.withLock { state in
      let place = state.lines.firstIndex { $0.kind == record.kind } ?? state.lines.count
      if place == state.lines.count { state.lines.append(Line(kind: record.kind)) }
      switch record.outcome {
      case .ok: state.lines[place].latency.add(record.ended - record.intended)
      case .failed: state.lines[place].failed += 1
      case .unknown: state.lines[place].unknown += 1
      }
    }
  }

  /// Whether every operation succeeded.
  var isClean: Bool { state.withLock { $0.lines.allSatisfy { $0.failed == 0 && $0.unknown == 0 } } }

  /// The metrics as a table.
  var table: String {
    state.withLock { state in
      var table = TextTable([
        .left("operation"), .right("ok"), .right("failed"), .right("unknown"), .right("per s"), .right("p50 ms"),
        .right("p95 ms"), .right("p99 ms"), .right("max ms"),
      ])
      for line in LoadSummary.sorted(state) {
        table.add([
          line.kind.rawValue, "\(line.latency.count)", "\(line.failed)", "\(line.unknown)",
          Render.rate(line.latency.count, in: state.end - warmup),
          Render.milliseconds(line.latency.percentile(perMille: 500), decimals: 3),
          Render.milliseconds(line.latency.percentile(perMille: 950), decimals: 3),
          Render.milliseconds(line.latency.percentile(perMille: 990), decimals: 3),
          Render.milliseconds(line.latency.max, decimals: 3),
        ])
      }
      return table.text
    }
  }

  /// The metrics as JSON.
  var json: String {
    state.withLock { state in
      let rows = LoadSummary.sorted(state).map { line in
        func field(_ name: String, _ span: TimeSpan?) -> String {
          "\"\(name)\":\(span.map { "\($0.milliseconds)" } ?? "null")"
        }
        return "{\"operation\":\"\(line.kind.rawValue)\",\"ok\":\(line.latency.count),\"failed\":\(line.failed),"
          + "\"unknown\":\(line.unknown),\"per_s\":\(rate(line, state)),"
          + [
            field("p50_ms", line.latency.percentile(perMille: 500)),
            field("p95_ms", line.latency.percentile(perMille: 950)),
            field("p99_ms", line.latency.percentile(perMille: 990)), field("max_ms", line.latency.max),
          ].joined(separator: ",") + "}"
      }
      return "[\n  " + rows.joined(separator: ",\n  ") + "\n]\n"
    }
  }

  private static func sorted(_ state: State) -> [Line] { state.lines.sorted { $0.kind.rawValue < $1.kind.rawValue } }

  /// Successful operations per second after the warm-up.
  private func rate(_ line: Line, _ state: State) -> Double {
    state.end > warmup ? Double(line.latency.count) / (state.end - warmup).seconds : 0
  }
}
