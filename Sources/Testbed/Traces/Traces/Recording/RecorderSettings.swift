import Raft
import RaftKeyValue
import RaftWorkload

/// The latency limits within which an operation counts towards goodput.
package struct LatencySLO: Hashable, Sendable {
  /// The limit for reads; nil for none.
  package var read: TimeSpan?
  /// The limit for writes; nil for none.
  package var write: TimeSpan?

  package init(read: TimeSpan? = nil, write: TimeSpan? = nil) {
    self.read = read
    self.write = write
  }
}

/// Which operations get a row in `latency.csv`.
package enum LatencySelection: Hashable, Sendable {
  case all
  /// A share of them, chosen by a hash of client and sequence number.
  case share(Ratio)
  case none

  func includes(_ record: OperationRecord) -> Bool {
    switch self {
    case .all: return true
    case .none: return false
    case .share(let ratio):
      let hash = RandomSource.mix(RandomSource.mix(record.client.rawValue) &+ record.sequence.rawValue)
      return hash.multipliedFullWidth(by: 1_000_000).high < UInt64(max(ratio.millionths, 0))
    }
  }
}

/// A recorder's configuration, apart from names.
package struct RecorderSettings: Hashable, Sendable {
  /// How long the windows of the windowed files are; positive.
  package var window: TimeSpan
  /// How long after its intended start an operation may still end: an availability window is written that much later.
  package var horizon: TimeSpan
  /// The initial period that the summary excludes.
  package var warmup: TimeSpan
  /// How long an interval without success must be to be an outage; positive.
  package var outageThreshold: TimeSpan
  /// After an outage of the group, a site's clients may need a timeout and a backoff to notice that it is over.
  var outageAftermath: TimeSpan { outageThreshold * 3 }
  /// The latency SLO.
  package var objective: LatencySLO
  /// Which operations get a row of their own.
  package var latencies: LatencySelection
  /// The kinds of operation that have rows in every window; others have rows from their first occurrence on.
  package var kinds: [OperationKind]
  /// How long the load lasts, on the run's clock; nil: as long as the run.
  package var load: TimeSpan?
  /// Nil unless operations are weighted.
  package var weights: Summary.Weights?

  /// Throws if a duration that must be positive is not, or if another one is negative.
  package init(
    window: TimeSpan = .seconds(1), horizon: TimeSpan = .seconds(30), warmup: TimeSpan = .zero,
    outageThreshold: TimeSpan = .seconds(1), objective: LatencySLO = LatencySLO(),
    latencies: LatencySelection = .all, kinds: [OperationKind] = [], load: TimeSpan? = nil
  ) throws(RecorderError) {
    guard window > .zero else { throw .notPositive("window") }
    guard outageThreshold > .zero else { throw .notPositive("outage threshold") }
    guard horizon >= .zero else { throw .negative("horizon") }
    guard warmup >= .zero else { throw .negative("warm-up") }
    if let load, load < .zero { throw .negative("load") }
    guard horizon.nanoseconds / window.nanoseconds <= 100_000 else { throw .tooManyWindows }
    self.window = window
    self.horizon = horizon
    self.warmup = warmup
    self.outageThreshold = outageThreshold
    self.objective = objective
    self.latencies = latencies
    self.kinds = kinds
    self.load = load
  }
}

/// Why a recorder's settings are invalid.
package enum RecorderError: Error, Hashable, Sendable, CustomStringConvertible {
  /// A length must be positive.
  case notPositive(String)
  /// A length must not be negative.
  case negative(String)
  /// The horizon spans more than 100,000 windows, all of which would be held in memory.
  case tooManyWindows

  /// A one-sentence error message.
  package var description: String {
    switch self {
    case .notPositive(let what): "the \(what) must be longer than zero"
    case .negative(let what): "the \(what) must not be negative"
    case .tooManyWindows: "the horizon spans more than 100000 windows: make the windows longer"
    }
  }
}
