/// A window, on the run's clock and in simulated time.
struct Window: Equatable {
  /// Its bounds on the run's clock.
  var start: Int64
  var end: Int64
  /// Its bounds in simulated time, in which operations are measured.
  var simulated: Range<Int64>
}

/// The windows of a run: between multiples of `record.windows` on the clock, and split at the boundaries of measured
/// windows; the last one ends with the run.
struct Windows {
  let time: RunTime
  let length: Int64
  /// The end of the run, in simulated time.
  let end: Int64
  private var reached: Int64 = 0

  init(_ facts: RunFacts) {
    time = facts.time
    length = facts.window
    end = facts.end
  }

  /// The next window; nil at the end of the run.
  mutating func next() -> Window? {
    guard reached < end else { return nil }
    let window = window(at: reached)
    reached = window.simulated.upperBound
    return window
  }

  /// The window that contains a simulated time. An operation scheduled at the end of the run belongs to the last
  /// window.
  func window(at moment: Int64) -> Window {
    let moment = max(0, min(moment, end - 1))
    let part = time.part(at: moment).span
    let grid = moment - time.clock(moment) % length
    let (from, to) = (max(grid, part.lowerBound), min(grid + length, part.upperBound, end))
    let start = time.clock(from)
    return Window(start: start, end: start + to - from, simulated: from..<to)
  }
}
