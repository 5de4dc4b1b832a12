/// A piecewise constant function of time.
struct StepFunction<Value> {
  private var times: [Int64] = []
  private var contents: [Value] = []

  /// Appends a step; `time` must not be before the previous step.
  mutating func append(_ value: Value, at time: Int64) {
    times.append(time)
    contents.append(value)
  }

  /// The value at `time`; nil before the first step.
  func value(at time: Int64) -> Value? {
    let next = firstChange(after: time)
    return next == 0 ? nil : contents[next - 1]
  }

  /// Whether the value changes in the interval (`start`, `end`].
  func changes(after start: Int64, to end: Int64) -> Bool {
    let next = firstChange(after: start)
    return next < times.count && times[next] <= end
  }

  /// The values in effect at any time in `start ... end`.
  func values(from start: Int64, to end: Int64) -> ArraySlice<Value> {
    let first = max(firstChange(after: start) - 1, 0)
    return contents[first..<max(first, firstChange(after: end))]
  }

  /// All values, the oldest first.
  var all: [Value] { contents }

  private func firstChange(after time: Int64) -> Int {
    var (low, high) = (0, times.count)
    while low < high {
      let middle = (low + high) / 2
      if times[middle] <= time { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
