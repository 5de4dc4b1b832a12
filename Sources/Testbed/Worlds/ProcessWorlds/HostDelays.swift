import Foundation
import Raft
import RaftExperiment
import RaftNodeHarness
import RaftTraces

/// Judges whether the machines of a real run distorted its latencies.
struct HostDelays {
  static let cores = ProcessInfo.processInfo.activeProcessorCount
  /// A single stall of this length can cause an election or a timeout.
  private static let longestStall = TimeSpan.milliseconds(500)

  /// The driver's machine's highest one-minute load average.
  private(set) var highestLoad = 0.0
  private var nextLoadSample = Instant.zero
  private var origin = Instant.distantFuture
  private var resumedAt: [String: Instant] = [:]
  private var delays: [HostDelay.Cause: [String: (total: TimeSpan, longest: TimeSpan)]] = [:]

  /// Sets time zero of the run on the machine's clock.
  mutating func begin(at time: Instant) { origin = time }

  /// A pause that the spec asked for is no stall.
  mutating func recordResumption(of process: String, at time: Instant) { resumedAt[process] = time }

  mutating func record(_ delay: HostDelay, of process: String) {
    let start = max(delay.end - delay.span, origin, resumedAt[process] ?? origin)
    guard start < delay.end else { return }
    let (span, before) = (delay.end - start, delays[delay.cause]?[process] ?? (.zero, .zero))
    delays[delay.cause, default: [:]][process] = (before.total + span, max(before.longest, span))
  }

  mutating func sampleLoad(at now: Instant) {
    var load = 0.0
    guard now >= nextLoadSample, getloadavg(&load, 1) == 1 else { return }
    (highestLoad, nextLoadSample) = (max(highestLoad, (load * 100).rounded() / 100), now + .seconds(1))
  }

  /// One for each cause, about the process that it delayed most.
  func remarks(over duration: TimeSpan) -> [Remark] {
    guard duration > .zero else { return [] }
    return HostDelay.Cause.allCases.compactMap { cause in
      delays[cause, default: [:]].sorted { $0.value.total > $1.value.total }.compactMap {
        remark(cause, of: $0, percent: min(100, 100 * $1.total.seconds / duration.seconds), longest: $1.longest)
      }.first
    }
  }

  private func remark(_ cause: HostDelay.Cause, of process: String, percent: Double, longest: TimeSpan) -> Remark? {
    let (cores, load) = (Self.cores, highestLoad)
    // Stalls in 1 % of the time reach the p99. Most waits for a core last microseconds, so it takes more of them.
    switch cause {
    case .stall where percent > 1 || longest > Self.longestStall:
      let milliseconds = Int(longest.nanoseconds / 1_000_000)
      return Remark(
        .hostStalled,
        ["process": process, "percent": percent, "longest_ms": milliseconds, "cores": cores, "load": load])
    case .contention where percent > 20:
      return Remark(.hostContended, ["process": process, "percent": percent, "cores": cores, "load": load])
    case .adapter where percent > 1:
      let threshold = DurationText.format(HostDelay.threshold)
      return Remark(
        .adapterBehind, ["process": process, "threshold": threshold, "percent": percent, "cores": cores, "load": load])
    // However briefly, this delays the backlog of an outage, which is the tail of the whole run.
    case .retries: return Remark(.retriesLimited, ["process": process, "percent": percent])
    default: return nil
    }
  }
}
