import RaftBase

/// How one seed's elastic group recovers from its fault, and how plain Raft does.
package struct RecoveryTrial: Sendable {
  package enum Outcome: Sendable, Hashable {
    /// In seconds since the fault, or since the end of a partition.
    case recovered(after: Double)
    /// Not even a group that starts in the resulting state has spare capacity.
    case lacksCapacity
    case failed(String)
  }

  package struct Group: Sendable {
    package let yaml: String
    package let outcome: Outcome
  }

  package let seed: UInt64
  package let fault: RecoveryScenario.Fault
  package let elastic: Group
  package let plain: Group

  /// By seed. `shouldStop` is called on the worker threads with the number of finished seeds, before each seed.
  package static func run(
    seeds: ClosedRange<UInt64>, jobs: Int, shouldStop: @escaping @Sendable (Int) -> Bool = { _ in false }
  ) -> [RecoveryTrial] {
    Workers.map(seeds, jobs: jobs, shouldStop: shouldStop) { RecoveryTrial(seed: $0) }
  }

  init(seed: UInt64) {
    let scenario = RecoveryScenario(seed: seed)
    (self.seed, fault) = (seed, scenario.fault)
    let pilot = Trial(scenario.elastic(scale: 1).applying(["faults": "[]", "duration": "12s"]), mutant: nil)
    defer { withExtendedLifetime(pilot) {} }
    switch Result(catching: { try pilot.run().busiestNIC(from: 6) }) {
    case .success(let busiest): elastic = Self.measure(scenario.elastic(scale: scenario.utilisation / busiest), fault)
    case .failure(let error): elastic = Group(yaml: pilot.draft.yaml, outcome: .failed("the pilot run: \(error)"))
    }
    plain = Self.measure(scenario.plain, fault)
  }

  static func measure(_ draft: SpecDraft, _ fault: RecoveryScenario.Fault) -> Group {
    let trial = Trial(draft, mutant: nil)
    // The trial owns the directory of the runs.
    defer { withExtendedLifetime(trial) {} }
    do {
      _ = try ExperimentProperty.safety.result(of: trial).get()
      return Group(yaml: draft.yaml, outcome: try RecoveryCheck(trial, fault).measure())
    } catch {
      return Group(yaml: draft.yaml, outcome: .failed("\(error)"))
    }
  }
}
