import Foundation
import Raft
import RaftExperiment
import RaftNodeHarness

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
  func remarks(over duration: TimeSpan) -> [String] {
    HostDelay.Cause.allCases.compactMap { cause in
      guard duration > .zero, let (process, delay) = delays[cause]?.max(by: { $0.value.total < $1.value.total }) else {
        return nil
      }
      let share = min(1, delay.total.seconds / duration.seconds)
      let time = String(format: "%.1f %% of the run", 100 * share)
      // Stalls in 1 % of the time reach the p99. Most waits for a core last microseconds, so it takes more of them.
      let finding: String? =
        switch cause {
        case .stall where share > 0.01 || delay.longest > Self.longestStall:
          "\(process) stalled for \(time), at most \(delay.longest.nanoseconds / 1_000_000) ms at a time"
        case .contention where share > 0.2: "\(process) waited for a CPU core for \(time)"
        case .adapter where share > 0.01:
          "the adapter of \(process) was over \(DurationText.format(HostDelay.threshold)) behind for \(time)"
        default: nil
        }
      return finding.map { "the host inflated latencies: \($0) (\(Self.cores) cores, load average \(highestLoad))" }
    }
  }
}
