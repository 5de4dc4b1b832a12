import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces

/// Whether the explanation of a spec's slowest operation names the cause that was planted in it.
package struct CauseTrial: Sendable {
  package enum Verdict: Equatable, Sendable {
    case named
    /// The string describes the cause that was found instead.
    case missed(String)
    /// The planted cause did not double the highest latency, so it need not dominate any operation's latency.
    case noEffect
  }

  package let seed: UInt64
  package let cause: PlantedCause
  package internal(set) var verdict = Verdict.noEffect
  /// How many decoy faults the spec has, and how many were left out because they were not harmless.
  package private(set) var decoys = (kept: 0, dropped: 0)
  /// The spec as a file for `eraft run`.
  package private(set) var yaml = ""

  init(seed: UInt64) {
    let scenario = CauseScenario(seed: seed)
    (self.seed, cause) = (seed, scenario.cause)
    do { try run(scenario) } catch { verdict = .missed("an error: \(error)") }
  }

  /// Whether to skip the trial, and which decoys to keep, is decided from recorded latencies before any explanation.
  private mutating func run(_ scenario: CauseScenario) throws {
    let trial = Trial(scenario.base, mutant: nil)
    // The trial deletes its runs when it is released.
    defer { withExtendedLifetime(trial) {} }
    func peak(_ changes: SpecDraft) throws -> TimeSpan { try Self.slowest(in: trial.run(changes))?.latency ?? .zero }
    yaml = scenario.base.applying(scenario.plant).yaml
    let (calm, planted) = (try peak([:]), try peak(scenario.plant))
    guard planted > calm * 2 + .milliseconds(50) else { return }

    func isHarmless(_ faults: SpecDraft) throws -> Bool {
      try [(SpecDraft([]), calm), (scenario.plant, planted)].allSatisfy { (changes: SpecDraft, without: TimeSpan) in
        let with = try peak(changes.applying(faults))
        return max(with - without, without - with) * 10 <= planted
      }
    }
    var faults = SpecDraft(scenario.decoys)
    while try !isHarmless(faults) { faults.settings.removeLast() }
    decoys = (faults.settings.count, scenario.decoys.count - faults.settings.count)
    yaml = scenario.base.applying(scenario.plant).applying(faults).yaml

    let run = try trial.run(scenario.plant.applying(faults))
    guard let operation = try Self.slowest(in: run) else { return }
    let replay = try Replay(
      run.spec, of: [.operation(operation)], revocations: run.rows(RevocationRow.self),
      directory: run.outcome.directory + "-replay")
    let culprits = try run.rows(FaultRow.self).filter { $0.at == scenario.nodeFaultTime }.compactMap(\.resolved)
    verdict = Self.judge(try replay.explain()[0], scenario, culprits: culprits)
  }

  private static func slowest(in run: FinishedRun) throws -> LatencyRow? {
    try run.rows(LatencyRow.self).filter { $0.intended >= run.outcome.summary.start }
      .max { ($0.latency, $1.intended) < ($1.latency, $0.intended) }
  }

  private static func judge(_ explanation: Explanation, _ scenario: CauseScenario, culprits: [String]) -> Verdict {
    guard let (cause, _, step) = explanation.cause else { return .missed("no cause") }
    let evidence = step.reason ?? "\(step.location): \(step.detail)"
    let words = evidence.split { " :".contains($0) }.map(String.init)
    guard cause == scenario.cause.expected, culprits.isEmpty || culprits.contains(where: words.contains) else {
      return .missed("\(cause.rawValue) (\(evidence))")
    }
    let traffic = explanation.bottleneck?.flows.first?.kind ?? "no"
    return scenario.traffic.isEmpty || scenario.traffic.contains(traffic) ? .named : .missed("\(traffic) traffic")
  }
}
