/// The operations of each epoch: those that ended in it, and its share of those of each steady window.
struct EpochOperations {
  /// A window's repetitions are counted in this many parts.
  private static let parts: Int64 = 1_024

  struct Sum {
    var offered: Int64 = 0
    var ok: Int64 = 0
    var good: Int64 = 0
    var reads: [WeightedLatency] = []
    var writes: [WeightedLatency] = []

    /// One of the epoch's counts, rounded to whole operations.
    func rounded(_ count: KeyPath<Sum, Int64>) -> Int64 { (self[keyPath: count] + parts / 2) / parts }

    fileprivate mutating func add(_ operation: RecordedOperation, weight: Int64) {
      offered += weight
      guard operation.isSuccess, weight > 0 else { return }
      ok += weight
      if operation.isGood { good += weight }
      let latency = WeightedLatency(value: operation.latency, weight: weight)
      if operation.isRead { reads.append(latency) } else { writes.append(latency) }
    }
  }

  private let facts: RunFacts
  /// The epochs' ends, on the run's clock.
  private let ends: [Int64]
  private var current = 0
  private var epochs: [Int: Sum] = [:]
  /// By the window's start in simulated time.
  private var windows: [Int64: [RecordedOperation]] = [:]

  init(ends: [Int64], _ facts: RunFacts) { (self.ends, self.facts) = (ends, facts) }

  /// Adds the next operation in completion order.
  mutating func add(_ operation: RecordedOperation) {
    let part = facts.time.part(at: operation.intended)
    if part.weight > 1 { return windows[part.span.lowerBound, default: []].append(operation) }
    while current < ends.count, operation.end > facts.time.simulated(ends[current]) { current += 1 }
    epochs[current, default: Sum()].add(operation, weight: operation.weight * Self.parts)
  }

  /// The operations of an epoch, after all have been added.
  mutating func remove(_ epoch: Int) -> Sum {
    var sum = epochs.removeValue(forKey: epoch) ?? Sum()
    let (start, end) = (epoch == 0 ? 0 : ends[epoch - 1], ends[epoch])
    // An epoch that begins in a skip belongs to the window before it.
    var reached = max(0, facts.time.simulated(start) - 1)
    while reached < facts.time.simulated(end) {
      let (span, weight) = facts.time.part(at: reached)
      reached = span.upperBound
      guard let operations = windows[span.lowerBound] else { continue }
      let (origin, length) = (facts.time.clock(span.lowerBound), span.upperBound - span.lowerBound)
      func repetitions(until moment: Int64) -> Int64 {
        min(max(0, moment - origin), length * weight) * Self.parts / length
      }
      let share = repetitions(until: end) - repetitions(until: start)
      for operation in operations { sum.add(operation, weight: operation.count * share) }
    }
    return sum
  }
}
