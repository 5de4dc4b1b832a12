/// A value that changes now and then, as a function of time.
struct StepFunction<Value> {
  private var times: [Int64] = []
  private var contents: [Value] = []

  /// Takes another value from a moment on, which must not lie before the last one.
  mutating func append(_ value: Value, at time: Int64) {
    times.append(time)
    contents.append(value)
  }

  /// The value in force at a moment; nil before the first one.
  func value(at time: Int64) -> Value? {
    let next = firstChange(after: time)
    return next == 0 ? nil : contents[next - 1]
  }

  /// Whether the value changes after `start` and not after `end`.
  func changes(after start: Int64, to end: Int64) -> Bool {
    let next = firstChange(after: start)
    return next < times.count && times[next] <= end
  }

  /// The values in force at any moment between the two, both included.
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
