/// One dimension of a sweep: its name and its alternatives.
package struct SweepAxis: Hashable, Sendable {
  /// The key that is varied, such as `group.heartbeat`, or the name that the spec gives to a set of cases.
  package var name: String
  /// The alternatives in the order of the spec, at least one.
  package var choices: [SweepChoice]
}

/// One alternative of an axis.
package struct SweepChoice: Hashable, Sendable {
  /// The value as text, or the name of a case.
  package var label: String
  /// The overrides of the spec: one setting for a value, any number for a case.
  package var settings: [SweepSetting]
}

/// An override of one value in the spec.
package struct SweepSetting: Hashable, Sendable {
  /// The key, dotted as for `--set`.
  package var key: String
  /// The value as YAML in one line.
  package var value: String
}

/// One run of a sweep.
package struct SweepRun: Hashable, Sendable {
  /// Its position in the Cartesian product, from 1.
  package var number: Int
  /// The choice on each axis.
  package var choices: [SweepChoice]
  /// The spec that is run; it has no sweep of its own.
  package var spec: ExperimentSpec
}

/// A sweep whose runs are all valid.
package struct LoadedSweep: Hashable, Sendable {
  /// The dimensions in the order of the spec; the last one varies fastest.
  package var axes: [SweepAxis]
  /// The runs in the order of the product, at least one.
  package var runs: [SweepRun]
  /// Warnings about settings that may not do what was intended, without duplicates.
  package var warnings: [SpecProblem]

  /// A run's choices for display: `system=raft, seed=2`.
  package func describe(_ choices: [SweepChoice]) -> String {
    zip(axes, choices).map { "\($0.name)=\($1.label)" }.joined(separator: ", ")
  }
}

extension [SweepAxis] {
  /// The number of runs: the saturating product of the axes' lengths.
  package var runCount: Int {
    reduce(1) { product, axis in
      let (result, overflow) = product.multipliedReportingOverflow(by: axis.choices.count)
      return overflow ? .max : result
    }
  }

  /// The choices of the run with this number, counted from 0; the last axis varies fastest.
  func positions(ofRun number: Int) -> [Int] {
    var rest = number
    var positions: [Int] = []
    for axis in reversed() {
      positions.append(rest % axis.choices.count)
      rest /= axis.choices.count
    }
    return positions.reversed()
  }
}
