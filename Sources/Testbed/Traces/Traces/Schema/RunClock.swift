import Raft
import Synchronization

/// Maps simulated time to the run's clock, which all traces use.
///
/// They differ only in sampled runs. There a steady window of simulated time stands for a whole multiple of its length, its
/// weight: the run's clock skips the rest when the window ends, while simulated time stays contiguous. Copies of a sampled
/// clock share its windows, which are added as the run goes on and read by the threads that write traces.
package struct RunClock: Sendable {
  /// A span of simulated time that stands for `weight` times its length.
  struct SteadyWindow {
    var start: Instant
    var end: Instant
    var weight: Int
    /// How far the run's clock is ahead during the window.
    var offset: TimeSpan

    /// How far it is ahead afterwards.
    var nextOffset: TimeSpan { offset + (end - start) * Int64(weight - 1) }
  }

  private final class Table: Sendable {
    let windows = Mutex<[SteadyWindow]>([])
  }

  private let table: Table?

  /// A clock without windows. Only a sampled one can get some.
  package init(isSampled: Bool = false) { table = isSampled ? Table() : nil }

  package var isSampled: Bool { table != nil }

  /// Adds a window that begins after all others. Call it before anything in the window is recorded.
  func addWindow(from start: Instant, to end: Instant, weight: Int) {
    table!.windows.withLock { windows in
      precondition(start < end && weight > 1 && start >= windows.last?.end ?? .zero, "windows overlap or are empty")
      windows.append(SteadyWindow(start: start, end: end, weight: weight, offset: windows.last?.nextOffset ?? .zero))
    }
  }

  /// The windows' share of the time that they stand for; nil before the first.
  package var measuredShare: Double? {
    table?.windows.withLock { windows in
      let measured = windows.reduce(TimeSpan.zero) { $0 + ($1.end - $1.start) }
      return windows.last.map { measured.seconds / (measured + $0.nextOffset).seconds }
    }
  }

  /// The last window that satisfies a condition which holds for a prefix of the windows, and the one after it.
  private func neighbours(_ holds: (SteadyWindow) -> Bool) -> (last: SteadyWindow?, next: SteadyWindow?) {
    guard let table else { return (nil, nil) }
    return table.windows.withLock { windows in
      var (low, high) = (0, windows.count)
      // Nearly all queries are about the present.
      if high > 2, holds(windows[high - 2]) { low = high - 1 }
      while low < high {
        let middle = (low + high) / 2
        if holds(windows[middle]) { low = middle + 1 } else { high = middle }
      }
      return (low > 0 ? windows[low - 1] : nil, low < windows.count ? windows[low] : nil)
    }
  }

  /// The steady window that contains an instant of simulated time.
  @inline(__always)
  func window(at simulated: Instant) -> SteadyWindow? {
    guard isSampled, let window = neighbours({ $0.start <= simulated }).last else { return nil }
    return simulated < window.end ? window : nil
  }

  /// The weight of an operation whose intended start is at this instant of simulated time.
  @inline(__always)
  package func weight(at simulated: Instant) -> Int { window(at: simulated)?.weight ?? 1 }

  /// The run's clock at an instant of simulated time; at the end of a window, after the skip.
  @inline(__always)
  package func run(_ simulated: Instant) -> Instant {
    guard isSampled else { return simulated }
    return simulated + (neighbours { $0.end <= simulated }.last?.nextOffset ?? .zero)
  }

  /// The same for the end of something; at the end of a window, before the skip.
  @inline(__always)
  package func run(end simulated: Instant) -> Instant {
    guard isSampled else { return simulated }
    return simulated + (neighbours { $0.end < simulated }.last?.nextOffset ?? .zero)
  }

  /// The simulated time of an instant on the run's clock; all that is skipped maps to the end of its window.
  package func simulated(_ moment: Instant) -> Instant {
    guard let window = neighbours({ $0.end + $0.offset <= moment }).last else { return moment }
    return max(window.end, moment - window.nextOffset)
  }

  /// The integral of the weight from zero to an instant of simulated time.
  package func weighted(_ simulated: Instant) -> Instant {
    guard let window = window(at: simulated) else { return run(simulated) }
    return window.start + window.offset + (simulated - window.start) * Int64(window.weight)
  }

  /// How much of the run an interval of simulated time stands for, computed from its ends as rounded in the files.
  func weightedSpan(from start: Instant, to end: Instant) -> TimeSpan {
    weighted(end.inMicroseconds) - weighted(start.inMicroseconds)
  }

  /// The next instant of simulated time at which the weight changes.
  func border(after simulated: Instant) -> Instant {
    guard let window = neighbours({ $0.end <= simulated }).next else { return .distantFuture }
    return window.start > simulated ? window.start : window.end
  }
}
