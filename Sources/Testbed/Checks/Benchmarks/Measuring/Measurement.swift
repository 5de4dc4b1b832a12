/// One benchmark result.
struct Measurement {
  /// The name under which the metric is tracked across versions.
  var name: String
  var value: Double
  /// The unit, such as `messages/s`.
  var unit: String
  /// The target that the value must meet.
  var goal: Goal?

  /// A bound on a metric.
  enum Goal {
    case atLeast(Double)
    case atMost(Double)
  }

  /// Whether the value meets its goal.
  var isMet: Bool {
    switch goal {
    case .atLeast(let floor): value >= floor
    case .atMost(let ceiling): value <= ceiling
    case nil: true
    }
  }
}

/// How much work a benchmark does.
enum Effort: Sendable {
  /// A few seconds in total, for a rough estimate.
  case quick
  /// Enough for results that repeat within a few percent on an idle machine.
  case full
}

/// A benchmark; register new ones in ``Benchmarks/all``.
protocol Benchmark {
  /// The name of its main metric.
  var name: String { get }

  /// Runs the benchmark and returns its results in output order.
  func run(_ effort: Effort) throws -> [Measurement]
}
