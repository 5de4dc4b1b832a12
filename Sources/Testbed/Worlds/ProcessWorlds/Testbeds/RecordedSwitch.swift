import Raft
import RaftBase
import RaftExperimentEngine
import RaftNetns

/// A run's switch, with a log of the control commands sent to it.
final class RecordedSwitch {
  private let process: SwitchProcess
  private var told: [(at: Instant, order: SwitchCommand)] = []
  private var origin: Instant?
  private var hasEnded = false
  private var failures: [SwitchProcess.Failure] = []
  /// The scheduling class of its thread; nil before it starts.
  private(set) var scheduling: SchedulingClass?
  /// Its traffic totals; nil until it has stopped.
  private(set) var totals: SwitchTotals?

  /// Starts `eraft wan` in the network namespace of this thread.
  init(_ executable: String, seed: UInt64, errors: String) throws(SwitchProcess.Failure) {
    process = try SwitchProcess(command: [executable, "wan"], errors: .file(errors))
    order(.seed(seed))
  }

  /// The commands sent to it, with times on the run's clock.
  var orders: [(at: Instant, order: String)] {
    let origin = origin ?? MonotonicClock.now
    return told.map { (.zero + ($0.at - origin), $0.order.line) }
  }

  /// Sends and logs a control command.
  func order(_ order: SwitchCommand) {
    told.append((MonotonicClock.now, order))
    process.give([order])
  }

  /// Starts packet forwarding, and waits for confirmation.
  func begin() throws(SwitchProcess.Failure) {
    told.append((MonotonicClock.now, .go))
    scheduling = try process.go()
  }

  /// Sets time zero of the run to now.
  func setOrigin() {
    let timeOfDay = MonotonicClock.timeOfDay
    origin = MonotonicClock.now
    order(.origin(timeOfDay.nanoseconds))
  }

  /// The counters of each pair of hosts; none if the switch has failed.
  func traffic() -> [(from: Int, to: Int, counters: PairCounters)] {
    do { return try process.count().links } catch { failures.append(error) }
    return []
  }

  /// The failures since the last call.
  func drainFailures() -> [String] {
    hasEnded ? [] : (exchange(&failures, with: []) + process.drainFailures()).map(\.description)
  }

  /// Fetches its traffic totals, and stops it.
  func end() {
    guard !hasEnded else { return }
    hasEnded = true
    totals = try? process.count().totals
    process.stop()
  }
}
