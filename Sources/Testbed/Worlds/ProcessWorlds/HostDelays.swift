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
    guard duration > .zero else { return [] }
    return HostDelay.Cause.allCases.compactMap { cause in
      let findings = delays[cause, default: [:]].sorted { $0.value.total > $1.value.total }.compactMap {
        Self.finding(cause, of: $0, share: min(1, $1.total.seconds / duration.seconds), longest: $1.longest)
      }
      return findings.first.map {
        cause == .retries
          ? "the limit on retries inflated latencies, and can cause failures: \($0); lower the load"
          : "the host inflated latencies: \($0) (\(Self.cores) cores, load average \(highestLoad))"
      }
    }
  }

  private static func finding(_ cause: HostDelay.Cause, of process: String, share: Double, longest: TimeSpan) -> String?
  {
    let time = String(format: "%.1f %% of the run", 100 * share)
    // Stalls in 1 % of the time reach the p99. Most waits for a core last microseconds, so it takes more of them.
    return switch cause {
    case .stall where share > 0.01 || longest > longestStall:
      "\(process) stalled for \(time), at most \(longest.nanoseconds / 1_000_000) ms at a time"
    case .contention where share > 0.2: "\(process) waited for a CPU core for \(time)"
    case .adapter where share > 0.01:
      "the adapter of \(process) was over \(DurationText.format(HostDelay.threshold)) behind for \(time)"
    // However briefly, this delays the backlog of an outage, which is the tail of the whole run.
    case .retries: "\(process) held back retries for \(time)"
    default: nil
    }
  }
}
