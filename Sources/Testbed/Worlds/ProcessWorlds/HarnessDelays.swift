import Raft
import RaftTraces

/// Tracks how far the harness fell behind the system under test.
struct HarnessDelays {
  /// How late the driver may read reports before the run gets a remark. The driver buffers them for 200 ms anyway.
  static let tolerableLateness = TimeSpan.seconds(1)

  private var stalls: [String: TimeSpan] = [:]
  private var lateness = TimeSpan.zero

  /// Records that a process was blocked because the driver did not read its reports.
  mutating func recordStall(of process: String, for span: TimeSpan) {
    stalls[process] = stalls[process, default: .zero] + span
  }

  /// Records how long after it was written the driver read a report.
  mutating func recordLateness(_ span: TimeSpan) { lateness = max(lateness, span) }

  /// The remarks for the manifest.
  var remarks: [Remark] {
    let blocked = stalls.sorted { $0.key < $1.key }.map { process, span in
      Remark(.harnessBlocked, ["process": process, "blocked_ms": Int(span.nanoseconds / 1_000_000)])
    }
    guard lateness > Self.tolerableLateness else { return blocked }
    return blocked + [Remark(.harnessLate, ["late_ms": Int(lateness.nanoseconds / 1_000_000)])]
  }
}
