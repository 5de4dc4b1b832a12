import Raft
import RaftBase

/// A piecewise constant function of a run's time.
///
/// Before its first step it has the first value. After its last one it keeps the last value or, with a `period`, starts
/// again from the beginning.
package struct StepSeries<Value: Hashable & Sendable>: Hashable, Sendable {
  /// One step: from `at`, counted from the start of the series, the value holds.
  package struct Step: Hashable, Sendable {
    /// When the value comes into force.
    package var at: TimeSpan
    package var value: Value

    package init(at: TimeSpan, value: Value) {
      self.at = at
      self.value = value
    }
  }

  /// The steps in order of time; the first is at zero, and neighbours differ.
  package let steps: [Step]
  /// After how long the series starts again, or nil when it does not.
  package let period: TimeSpan?

  /// A value that never changes.
  package static func constant(_ value: Value) -> StepSeries {
    StepSeries(steps: [Step(at: .zero, value: value)], period: nil)
  }

  /// Makes a series from steps in order of time; of several at one instant the last holds.
  ///
  /// Returns nil when there is no step, a step is negative or earlier than the one before it, or the period does not
  /// end after the last step.
  package init?(_ steps: [Step], period: TimeSpan? = nil) {
    guard let first = steps.first, let last = steps.last, first.at >= .zero else { return nil }
    if let period, period <= last.at { return nil }
    var kept: [Step] = []
    for step in steps {
      if let latest = kept.last {
        guard latest.at <= step.at else { return nil }
        if latest.at == step.at { kept.removeLast() }
      }
      kept.append(step)
    }
    kept[0].at = .zero
    var distinct: [Step] = []
    for step in kept where distinct.last?.value != step.value { distinct.append(step) }
    self.init(steps: distinct, period: period)
  }

  private init(steps: [Step], period: TimeSpan?) {
    self.steps = steps
    self.period = period
  }

  /// The value in force at an instant.
  package func value(at instant: Instant) -> Value { steps[index(at: offset(of: instant))].value }

  /// The next instant strictly after `instant` at which the value changes, or nil when it never does again.
  package func change(after instant: Instant) -> (at: Instant, value: Value)? {
    let offset = offset(of: instant)
    let base = instant - offset
    let next = index(at: offset) + 1
    if next < steps.count { return (base + steps[next].at, steps[next].value) }
    guard let period, steps.count > 1 else { return nil }
    let restart = base + period
    guard restart < .distantFuture else { return nil }
    // The last value may be the first one again; then the wrap itself changes nothing.
    return steps[0].value == steps[next - 1].value
      ? (restart + steps[1].at, steps[1].value) : (restart, steps[0].value)
  }

  /// The value at time zero, and every change up to and including `end`.
  package func values(through end: Instant) -> [(at: Instant, value: Value)] {
    Array(sequence(first: (at: .zero, value: value(at: .zero))) { change(after: $0.at) }.prefix { $0.at <= end })
  }

  /// The first instant at or after `instant` whose value is accepted, or nil when there is none.
  package func first(from instant: Instant, where accepts: (Value) -> Bool) -> Instant? {
    if accepts(value(at: instant)) { return instant }
    var latest = instant
    // One period of a repeating series covers every value.
    for _ in 0...steps.count {
      guard let change = change(after: latest) else { return nil }
      if accepts(change.value) { return change.at }
      latest = change.at
    }
    return nil
  }

  /// The series shifted so that `offset` becomes time zero.
  package func shifted(by offset: TimeSpan) -> StepSeries {
    guard offset > .zero else { return self }
    let start = self.offset(of: .zero + offset)
    let first = index(at: start)
    var later = steps[first...].map { Step(at: max($0.at, start) - start, value: $0.value) }
    if let period { later += steps[...first].map { Step(at: $0.at + period - start, value: $0.value) } }
    // Shifting preserves the order, and no step lies beyond the period.
    return StepSeries(later.filter { step in period.map { step.at < $0 } ?? true }, period: period) ?? self
  }

  private func offset(of instant: Instant) -> TimeSpan {
    let elapsed = max(instant.nanoseconds, 0)
    return TimeSpan(nanoseconds: period.map { elapsed % $0.nanoseconds } ?? elapsed)
  }

  /// The last step at or before the offset.
  private func index(at offset: TimeSpan) -> Int {
    var low = 0
    var high = steps.count
    while high - low > 1 {
      let middle = (low + high) / 2
      if steps[middle].at <= offset { low = middle } else { high = middle }
    }
    return low
  }
}

/// The price of a market over the time of a run.
package typealias PriceSeries = StepSeries<HourlyRate>
