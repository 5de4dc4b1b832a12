import Raft
import RaftExperimentEngine
import RaftKeyValue
import RaftWorkload

/// Decides when the transient after a disturbance is over, from what clients see. Times are simulated.
///
/// Operations are grouped into batches by their end. The state is steady when the last two batches agree in mean latency
/// and share of failures, and show what becomes of the slowest operations: those that were in flight when the last batch began have
/// ended, or operations that arrived in this state have failed. Until then each batch is half as long as the time for which the state
/// has been visible, so a queue that keeps growing is never taken for steady.
struct SteadyStateDetector {
  /// The measured properties of a steady state.
  struct SteadyState {
    /// The longest latency in the last two batches; nil if no operation ended.
    var longestLatency: TimeSpan?
    /// With retries, failures or a nearly saturated resource, the time over which the state varies; else zero.
    var timeScale: TimeSpan
    /// Simulated operations per second in the last two batches.
    var rate: Double
  }

  /// Two batches agree if they differ by at most two standard errors plus this share of the latency, or of all operations.
  static let latencyTolerance = 0.05
  static let failureTolerance = 0.02
  /// While clients hold a backlog, each resource's utilisation must agree this closely too.
  static let utilisationTolerance = 0.05
  /// From this utilisation on, a queue varies slowly, and can explain why clients shed arrivals.
  static let heavyLoad = 0.8
  /// While operations fail, a batch has at least several rounds of overload control.
  static let shortestFailingBatch = TimeSpan.seconds(2)

  private struct Batch {
    var start: Instant
    var length: TimeSpan
    /// The operations that were in flight at the start and have not ended.
    var inherited: Int
    var count = 0.0
    /// How many operations the simulated ones stand for.
    var weight = 0.0
    var backlogs = (least: Int.max, most: 0)
    var failures = 0.0
    var sum = 0.0
    var sumOfSquares = 0.0
    var longest: TimeSpan?
    var hasRetries = false
    /// The longest that an operation took to fail; nil if none did.
    var failedAfter: TimeSpan?
    var wasHeld = false
    var spareCapacity = 0
    var utilisations: [Double] = []

    var mean: Double { sum / weight }
    var varianceOfMean: Double { max(0, sumOfSquares / weight - mean * mean) / count }

    /// Whether no queue can be growing too slowly for two batches to differ.
    ///
    /// At capacity, a queue is a random walk whose range is about the square root of its arrivals. So either the
    /// backlog stayed well within that range, or the spare capacity exceeds three standard errors. Failures, or a backlog
    /// that overload control holds, indicate a queue that has reached its bound.
    var hasBoundedQueues: Bool {
      guard failures == 0, !wasHeld, count > 0, let peak = utilisations.max(), peak > 0 else { return true }
      let noise = (weight / Double(utilisations.count { $0 > peak / 2 })).squareRoot()
      let range = Double(max(0, backlogs.most - backlogs.least)) + weight / count
      return peak * (1 + 3 / noise) < 1 || range < noise / 2
    }

    func agrees(with other: Batch) -> Bool {
      // Under a light load a batch may be empty.
      guard count > 0, other.count > 0 else { return failures + other.failures == 0 }
      let latencyError = (varianceOfMean + other.varianceOfMean).squareRoot()
      let pooled = (failures + other.failures) / (weight + other.weight)
      let failureError = (pooled * (1 - pooled) * (1 / count + 1 / other.count)).squareRoot()
      return abs(mean - other.mean) <= 2 * latencyError + latencyTolerance * max(mean, other.mean)
        && abs(failures / weight - other.failures / other.weight) <= 2 * failureError + failureTolerance
        && (!wasHeld || zip(utilisations, other.utilisations).allSatisfy { abs($0 - $1) <= utilisationTolerance })
        // An overflow grows by a few percent per round trip, from too few operations to show in any other way.
        && (!wasHeld || spareCapacity <= other.spareCapacity + other.spareCapacity / 10 + 1)
    }
  }

  /// Nil during a transient.
  private(set) var steadyState: SteadyState?
  /// Identifies the steady state; nil during a transient. It survives one failed comparison, since some fail by chance.
  private(set) var stateID: Int?
  private var stateCount = 0
  private var disturbedAt = Instant.zero
  private var earliestSteady = Instant.zero
  private var previous: Batch?
  private var current = Batch(start: .zero, length: .zero, inherited: 0)

  /// When the current batch is to be closed.
  var batchEnd: Instant { current.start + current.length }

  /// Records a disturbance, whose effects may take `hold` to appear. `backlog` counts the operations in flight.
  mutating func disturb(at now: Instant, hold: TimeSpan, backlog: Int) {
    (disturbedAt, earliestSteady) = (now, max(earliestSteady, now + hold))
    (steadyState, stateID, previous) = (nil, nil, nil)
    current = Batch(start: now, length: hold / 2, inherited: backlog)
  }

  mutating func record(_ operation: OperationRecord) {
    if operation.intended <= current.start { current.inherited -= operation.weight }
    let latency = operation.ended - operation.intended
    current.count += 1
    current.weight += Double(operation.weight)
    current.sum += latency.seconds * Double(operation.weight)
    current.sumOfSquares += latency.seconds * latency.seconds * Double(operation.weight)
    current.longest = max(current.longest ?? .zero, latency)
    if operation.outcome != .ok {
      current.failures += Double(operation.weight)
      current.failedAfter = max(current.failedAfter ?? .zero, latency)
    }
    if operation.attempts > 1 { current.hasRetries = true }
  }

  mutating func sample(_ pressure: ClientPressure) {
    current.backlogs = (min(current.backlogs.least, pressure.backlog), max(current.backlogs.most, pressure.backlog))
    current.wasHeld = current.wasHeld || pressure.isHolding
    current.spareCapacity = max(current.spareCapacity, pressure.spareCapacity)
  }

  /// Closes the current batch. `patience` is the minimum time from the disturbance until the current state can count as
  /// steady; `utilisations` are those of the resources during the batch.
  mutating func closeBatch(at now: Instant, backlog: Int, patience: TimeSpan, utilisations: [Double]) {
    current.utilisations = utilisations
    let batch = current
    let (isSaturated, wasSteady) = (utilisations.contains { $0 >= Self.heavyLoad }, steadyState != nil)
    // Failures show the state in which their operations arrived.
    let visibleFrom = disturbedAt + (batch.failedAfter ?? .zero)
    steadyState = nil
    if let previous, now >= max(earliestSteady, disturbedAt + patience), previous.start >= visibleFrom,
      batch.inherited <= 0 || previous.failures > 0 && batch.failures > 0,
      batch.agrees(with: previous), batch.hasBoundedQueues
    {
      if stateID == nil { (stateID, stateCount) = (stateCount, stateCount + 1) }
      let varies = isSaturated || [previous, batch].contains { $0.hasRetries || $0.failures > 0 }
      steadyState = SteadyState(
        longestLatency: [previous.longest, batch.longest].compactMap { $0 }.max(),
        timeScale: varies ? batch.length : .zero, rate: (previous.count + batch.count) / (now - previous.start).seconds)
    } else if !wasSteady {
      stateID = nil
    }
    // Growth is bounded by the last batch, since a state that was steady for long may fail one comparison by chance.
    let least = batch.failures > 0 ? Self.shortestFailingBatch : batch.length
    let grown = max(least, min((now - visibleFrom) / 2, batch.length * 2))
    current = Batch(start: now, length: steadyState == nil ? grown : batch.length, inherited: backlog)
    previous = batch
  }
}
