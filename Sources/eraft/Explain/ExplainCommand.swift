import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftSimulatedWorld
import RaftSweeps
import RaftTraces

/// `eraft explain RUN`: replays a simulated run and says why an operation or an election took as long as it did.
struct ExplainCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "explain",
    abstract: "Show why an operation or an election was slow.",
    discussion: """
      Also writes a sequence diagram and a trace for Perfetto below RUN/explain/. The replay takes as long as the run \
      took up to that point. Exit codes: 0 explained; 2 the run cannot be replayed, or the replay differs from it.
      """
  )

  @Argument(help: ArgumentHelp("A run directory.", valueName: "run"), completion: .directory)
  var directory: String

  @Option(
    help: ArgumentHelp("The slowest operation in flight at this time, such as 12.5s.", valueName: "time"),
    transform: { text in
      guard let time = try? DurationText.parse(text), time >= .zero else {
        throw ValidationError("expected a time with a unit, such as 12.5s")
      }
      return time
    })
  var at: TimeSpan?

  @Flag(help: "The slowest operation after the warm-up.")
  var slowest = false

  @Option(help: ArgumentHelp("With --slowest, the slowest operations of this many separate spikes.", valueName: "n"))
  var count: Int?

  @Option(help: ArgumentHelp("The election in this row of elections.csv, from 1.", valueName: "n"))
  var election: Int?

  @Flag(help: "Print the explanations as JSON, and write no files.")
  var json = false

  @Flag(help: "Replay the run of another build of eraft. The operation must still recur exactly.")
  var anyBuild = false

  @Flag(help: "Allow the replay to start the command of the run's external policy.")
  var runPolicy = false

  @OptionGroup var figures: FigureOptions

  func validate() throws {
    guard [at != nil, slowest, election != nil].count(where: { $0 }) == 1 else {
      throw ValidationError("expected one of --at, --slowest and --election")
    }
    if let count, !slowest || !(1...100).contains(count) {
      throw ValidationError("--count requires --slowest, and must be between 1 and 100")
    }
    if let election, election < 1 { throw ValidationError("--election counts from 1") }
    if json, figures.style != nil { throw ValidationError("--style has no effect with --json, which draws nothing") }
  }

  func run() throws {
    let interruption = Interruption()
    var line = ProgressLine(isTerminal: isatty(STDERR_FILENO) == 1)
    let began = Date()
    let outcome = outcome(analysis: Analysis.installed, isInterrupted: { interruption.wasAsked }) { step in
      StandardError.write(line.update(done: step.done, of: step.total, wallSeconds: -began.timeIntervalSinceNow))
    }
    StandardError.write(line.clear())
    try outcome.deliver()
  }

  /// Does everything; `analysis` draws the diagrams.
  func outcome(
    analysis: Analysis?, isInterrupted: () -> Bool = { false }, progress: (RunProgress) -> Void = { _ in }
  ) -> CommandOutcome {
    do {
      let explanations = try explain(isInterrupted: isInterrupted, progress: progress)
      if json { return CommandOutcome(output: [ExplanationJSON.list(explanations)]) }
      var outcome = CommandOutcome()
      for explanation in explanations {
        if !outcome.output.isEmpty { outcome.output.append("") }
        if let at, case .operation(let row) = explanation.subject,
          !(row.intended...row.intended + row.latency).contains(.zero + at)
        {
          outcome.output.append(
            "No simulated operation was in flight at \(Render.seconds(at, decimals: 3)) s. This is the nearest one, or in "
              + "skipped time the slowest of the window that stands for it.")
        }
        outcome.output += [Render.explanation(explanation), ""]
        // A read-only run directory does not spoil the explanation.
        do { try writeFiles(of: explanation, analysis, to: &outcome) } catch {
          outcome.errors.append("eraft: \(ErrorText.message(error))")
          outcome.code = .unusable
        }
      }
      return outcome
    } catch let refusal as SpecError {
      return CommandOutcome(errors: refusal.problems.map(\.description), code: .unusable)
    } catch {
      return CommandOutcome(
        errors: ["eraft: cannot explain \(directory): \(ErrorText.message(error))"], code: .unusable)
    }
  }

  func explain(isInterrupted: () -> Bool = { false }, progress: (RunProgress) -> Void = { _ in }) throws
    -> [Explanation]
  {
    if FileManager.default.fileExists(atPath: "\(directory)/\(SweepPlan.fileName)") {
      throw RunError("it is a sweep; name one of the run directories in it")
    }
    let manifest = try Manifest(directory: directory)
    var spec = try replayableSpec(of: manifest)
    let choice: SubjectChoice =
      at.map { .at(.zero + $0) } ?? election.map { .election($0) } ?? .slowest(count: count ?? 1)
    let revocations = try CSVReader<RevocationRow>.readAll(path: "\(directory)/revocations.csv").rows
    let hasOperations = spec.record.latencyRatio > 0
    // What is recorded does not affect the simulation.
    (spec.record.history, spec.record.latencyRatio, spec.record.checks) = (false, 0, .none)
    let scratch = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-replay-\(UUID())").path
    defer { try? FileManager.default.removeItem(atPath: scratch) }
    var source = directory
    if let at, !hasOperations, at <= manifest.duration {
      source = "\(scratch)/operations"
      try OperationRecovery(run: directory, spec: spec)
        .record(through: .zero + at, in: source, isInterrupted: isInterrupted, progress: progress)
    }
    let subjects = try choice.subjects(in: source, manifest, isSampled: spec.sampling != nil)
    return try Replay(spec, of: subjects, revocations: revocations, directory: "\(scratch)/replay")
      .explain(isInterrupted: isInterrupted, progress: progress)
  }

  private func replayableSpec(of manifest: Manifest) throws -> ExperimentSpec {
    guard manifest.world == WorldKind.simulated.rawValue else {
      throw RunError("it ran in world: \(manifest.world), and only simulated runs can be replayed")
    }
    guard anyBuild || (manifest.version == Version.current && manifest.host.build == HostFacts.current.build) else {
      func name(_ version: String, _ host: HostFacts) -> String { "\(version), build \(host.build ?? "unknown")" }
      throw RunError(
        "another binary made it (\(name(manifest.version, manifest.host)); this is \(name(Version.current, .current))). "
          + "Use that binary, repeat the run, or try --any-build")
    }
    let spec = try SpecLoader.parse(
      stored: manifest.spec, in: directory, source: "\(directory)/\(Manifest.fileName): spec"
    ).spec
    // A run directory may be untrusted, so its spec starts no program unasked.
    if case .external(let command, _, _) = spec.policy.choice, !runPolicy {
      let words = command.map { ShellWord.quoted($0) }.joined(separator: " ")
      throw RunError("a replay would start its policy (\(words)); allow that with --run-policy")
    }
    return spec
  }

  private func writeFiles(of explanation: Explanation, _ analysis: Analysis?, to outcome: inout CommandOutcome) throws {
    let name =
      switch explanation.subject {
      case .operation(let row): "at-\(Render.seconds(row.intended - .zero, decimals: 6))s-client-\(row.client.rawValue)"
      case .election(_, let number): "election-\(number)"
      }
    let path = "\(directory)/\(DerivedOutputs.explanations)/\(name)"
    for (file, bytes) in [
      ("explanation.json", ExplanationJSON.document(explanation)), ("trace.json", PerfettoTrace.json(explanation)),
    ] {
      try ResultFile.write(bytes, to: "\(path)/\(file)")
    }
    let omitted = explanation.omittedMessages > 0 ? "; \(explanation.omittedMessages) messages omitted" : ""
    outcome.output.append("trace:   \(path)/trace.json (open it in Perfetto\(omitted))")
    guard let analysis else { return outcome.errors.append("\(Analysis.refusal); no sequence diagram was drawn") }
    let arguments = ["explanation"] + figures.arguments + ["--", directory, path]
    let drawn = try ChildProcess.run(analysis.command + arguments, leadsGroup: false)
    guard drawn.end == .exit(code: 0) else { throw RunError("no sequence diagram: \(Render.trimmed(drawn.errors))") }
    outcome.errors += drawn.errors.split(separator: "\n").filter { $0.hasPrefix("eraft: note: ") }.map(String.init)
    outcome.output.append("diagram: \(path)/sequence.png")
  }
}
