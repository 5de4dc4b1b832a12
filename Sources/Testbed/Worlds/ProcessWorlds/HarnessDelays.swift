import Raft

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
  var remarks: [String] {
    var remarks = stalls.sorted { $0.key < $1.key }.map { process, span in
      "the harness fell behind: \(process) was blocked for \(span.nanoseconds / 1_000_000) ms on its reports to the driver, "
        + "so latencies are too high and throughput is too low"
    }
    if lateness > Self.tolerableLateness {
      remarks.append(
        "the harness fell behind: the driver read reports up to \(lateness.nanoseconds / 1_000_000) ms late, "
          + "so faults and policy decisions may have been late too")
    }
    return remarks
  }
}
