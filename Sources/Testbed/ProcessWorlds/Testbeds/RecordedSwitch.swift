import Raft
import RaftBase
import RaftExperimentEngine
import RaftNetns

/// The switch of a run, and the record of what it was told.
final class RecordedSwitch {
  private let process: SwitchProcess
  private var told: [(at: Instant, order: SwitchCommand)] = []
  private var origin: Instant?
  private var hasEnded = false
  /// With which class its thread runs; nil before it began.
  private(set) var scheduling: SchedulingClass?
  /// What went through it; nil before its end.
  private(set) var totals: SwitchTotals?

  /// Starts `eraft wan` in the network namespace of this thread.
  init(_ executable: String, seed: UInt64, errors: String) throws(SwitchProcess.Failure) {
    process = try SwitchProcess(command: [executable, "wan", "--seed", "\(seed)"], errors: .file(errors))
  }

  /// What it was told, by the run's time.
  var orders: [(at: Instant, order: String)] {
    let origin = origin ?? MonotonicClock.now
    return told.map { (.zero + ($0.at - origin), $0.order.line) }
  }

  /// Tells it something.
  func order(_ order: SwitchCommand) {
    told.append((MonotonicClock.now, order))
    process.give([order])
  }

  /// Has it forward packets, and waits until it does.
  func begin() throws(SwitchProcess.Failure) {
    told.append((MonotonicClock.now, .go))
    scheduling = try process.go()
  }

  /// Records that the run counts from now.
  func setOrigin() {
    let timeOfDay = MonotonicClock.timeOfDay
    origin = MonotonicClock.now
    order(.origin(timeOfDay.nanoseconds))
  }

  /// What went wrong since the last call.
  func drainFailures() -> [String] { hasEnded ? [] : process.drainFailures().map(\.description) }

  /// Asks what went through, and ends it.
  func end() {
    guard !hasEnded else { return }
    hasEnded = true
    totals = try? process.count().totals
    process.stop()
  }
}
