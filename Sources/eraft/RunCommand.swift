import ArgumentParser
import Dispatch
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftProcessWorlds
import RaftSimulatedWorld
import RaftSweeps
import RaftTraces
import RaftVerification

/// `eraft run SPEC`: runs an experiment, writes its traces and prints its summary.
struct RunCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "run",
    abstract: "Run an experiment, check it, and write its traces.",
    discussion: """
      With world: local, the nodes and each site's clients are real processes on this machine. With world: netns, \
      each process has its own network namespace, behind a switch that delays its packets. With world: remote, they \
      run on the spec's hosts, which need only sshd, or on machines that a provider launches. All of them are cleaned up when the run ends.

      A simulated run of a benchmark scenario also prints its score, and writes losses.csv.

      Traces are written to runs/<name>-<world>-<seed>/, or to --out. An earlier run is kept in .previous/N/ \
      there, unless the new one has the same bytes. Ctrl-C ends the run early and leaves valid \
      traces up to that point, but no verdict of pass. Exit codes: 0 every check passed; 1 a check or the run failed; 2 invalid spec or \
      command line, or a check could not finish.
      """
  )

  @OptionGroup var options: SpecOptions

  @OptionGroup var policy: PolicyOptions

  @Option(help: ArgumentHelp("The output directory for the traces.", valueName: "dir"), completion: .directory)
  var out: String?

  @OptionGroup var machines: MachineOptions

  @OptionGroup var size: SizeOptions

  @Option(
    help: ArgumentHelp(
      "Run only this part, such as 9h+1min, without sampling. It starts with the nodes that a simulation has by then.",
      valueName: "start+length"), transform: RunInterval.init)
  var interval: RunInterval?

  @Flag(help: "With real processes, keep their configurations, logs and data in the run directory.")
  var keepFiles = false

  @Flag(
    help: """
      Serve a live report on localhost and print its address. The server runs until Ctrl-C. Without a terminal, it \
      stops once a browser has loaded the final state, or after ten seconds if none is watching.
      """)
  var watch = false

  @Option(help: ProgressFile.help, completion: .file())
  var progressFile: String?

  func validate() throws { try ProgressFile.validate(progressFile) }

  func run() throws {
    let loaded: LoadedSpec
    do {
      loaded =
        try interval?.load(options, hosts: machines.hosts, policy: policy)
        ?? options.load(hosts: machines.hosts, policy: policy)
    } catch {
      let problems = (error as? SpecError)?.problems.map(\.description) ?? ["--interval: \(ErrorText.message(error))"]
      try CommandOutcome(errors: problems, code: .unusable).deliver()
      return
    }
    guard loaded.spec.sweep.isEmpty else {
      try CommandOutcome(errors: [Self.refusal(of: loaded.spec, in: options.spec)], code: .unusable).deliver()
      return
    }
    if !loaded.warnings.isEmpty { try CommandOutcome(errors: loaded.warnings.map(\.description)).deliver() }
    let page: RunPage?
    let directory: String
    do {
      // Before the next line, which may re-execute this program in a network namespace that no browser can reach.
      let listener = watch ? try LoopbackListener() : nil
      if let refusal = RealRun.refusal(of: loaded.spec.world) {
        throw CommandProblem(text: "eraft: \(refusal)", code: .unusable)
      }
      directory = try out ?? ExperimentRun.defaultDirectory(loaded.spec)
      if let refusal = size.limits(writingTo: directory).refusal(of: loaded.spec) {
        throw CommandProblem(text: "eraft: the run \(refusal)\(SizeOptions.override)", code: .unusable)
      }
      page = try listener.map { try RunPage(of: directory, on: $0) }
    } catch {
      let problem = error as? CommandProblem ?? CommandProblem(text: "eraft: \(ErrorText.message(error))")
      try CommandOutcome(errors: [problem.text], code: problem.code).deliver()
      return
    }
    let limitations = RealRun.warnings(for: loaded.spec).map { "eraft: warning: \($0)" }
    if !limitations.isEmpty { try CommandOutcome(errors: limitations).deliver() }
    let interruption = Interruption()
    if let page { try CommandOutcome(errors: ["Live report: \(page.address)"]).deliver() }
    // Print the summary first, because the live report may keep running afterwards.
    defer { page?.end { interruption.wasAsked } }
    try execute(loaded.spec, in: directory, showing: page, unless: interruption).deliver()
  }

  /// The error for a spec with a sweep.
  static func refusal(of spec: ExperimentSpec, in path: String) -> String {
    "\(path): sweep: found a sweep of \(spec.sweep.runCount) runs, expected a spec of one run; use eraft sweep"
  }

  private func execute(
    _ spec: ExperimentSpec, in directory: String, showing page: RunPage?, unless interruption: Interruption
  ) -> CommandOutcome {
    var progress = ProgressLine(isTerminal: isatty(STDERR_FILENO) == 1)
    let began = DispatchTime.now().uptimeNanoseconds
    func wallSeconds() -> Double { Double(DispatchTime.now().uptimeNanoseconds - began) / 1e9 }
    let file = progressFile.map { ProgressFile(path: $0, total: spec.duration.seconds, unit: .seconds, out: directory) }
    defer { file?.finish() }
    do {
      let kept = try KeptResults(in: directory)
      if let earlier = try? Manifest(directory: directory) {
        kept.differences = KeptResults.differences(from: earlier, to: StoredSpec(spec).yaml)
      }
      func tellWhatIsKept() { for note in kept.takeNotes() { StandardError.write(Render.printable(note) + "\n") } }
      defer { tellWhatIsKept() }
      func begin(_ traces: RunTraces) {
        page?.begin(traces)
        // Otherwise this run may turn out to repeat the earlier one.
        if spec.world.isReal || !kept.differences.isEmpty { tellWhatIsKept() }
      }
      let isInterrupted = { interruption.wasAsked }
      // Real nodes take a while to start, which says nothing about the time left.
      var setUpSeconds: Double? = spec.world.isReal ? nil : 0
      let report = { (step: RunProgress) in
        page?.update()
        file?.update(done: step.done.seconds, wallSeconds: wallSeconds())
        if let (ready, total) = step.machines {
          return StandardError.write(progress.update(machines: ready, of: total, wallSeconds: wallSeconds()))
        }
        if let keys = step.keys {
          return StandardError.write(progress.update(keys: keys.present, of: keys.total, wallSeconds: wallSeconds()))
        }
        let setUp = setUpSeconds ?? wallSeconds() - step.done.seconds
        setUpSeconds = setUp
        StandardError.write(progress.update(done: step.done, of: step.total, wallSeconds: wallSeconds(), after: setUp))
      }
      let (outcome, links): (RunOutcome, LinkFindings?)
      if spec.world.isReal {
        let dialogue = ProviderDialogue { [machines] in machines.approve($0) { interruption.wasAsked } }
        (outcome, links) = try RealRun.run(
          spec, directory: directory, keepsFiles: keepFiles, dialogue: dialogue, begins: begin,
          isInterrupted: isInterrupted,
          progress: report)
      } else {
        let run = try ExperimentRun(spec, directory: directory)
        begin(run.traces)
        (outcome, links) = (try run.run(isInterrupted: isInterrupted, progress: report), nil)
      }
      StandardError.write(progress.clear())
      var result = describe(outcome, links, spec, wallSeconds: wallSeconds())
      if outcome.isComplete, !spec.world.isReal, interval == nil, let score = BenchmarkScore(spec: options.spec) {
        let report = score.report(on: directory, by: Analysis.installed)
        (result.output, result.errors) = (result.output + report.output, result.errors + report.errors)
      }
      return result
    } catch {
      StandardError.write(progress.clear())
      let code: ExitCode =
        error is PolicyStartFailure || error is AdapterRejection || error is ProviderRejection ? .unusable : .violation
      return CommandOutcome(errors: ["eraft: \(ErrorText.message(error))"], code: code)
    }
  }

  private func describe(
    _ outcome: RunOutcome, _ links: LinkFindings?, _ spec: ExperimentSpec, wallSeconds: Double
  ) -> CommandOutcome {
    let virtual = outcome.summary.end - Instant.zero
    var lines = [Render.summary(outcome.summary)] + Render.economics(outcome.summary, outcome.totals, spec)
    lines += Render.readiness(outcome.totals.newNodes) + [""]
    lines.append(
      "faults: \(outcome.faults.injected) of \(outcome.faults.due) injected; \(spec.world.isReal ? "ran" : "simulated") "
        + "\(Render.seconds(virtual, decimals: 1)) s in \(Render.number(wallSeconds, decimals: 2)) s, "
        + "\(Render.count(Int(outcome.events))) events")
    lines.append("traces: \(outcome.directory)")
    if !outcome.isComplete { lines.append("interrupted: the traces cover the run up to that point") }
    if let links { lines += ["", links.text, ""] }
    lines.append(Render.report(outcome.report, remarks: outcome.remarks, isComplete: outcome.isComplete))
    var code: ExitCode =
      switch outcome.report.verdict {
      case .pass: outcome.isComplete ? .success : .violation
      case .fail: .violation
      case .unknown: .unusable
      }
    // The results are invalid if the links did not behave as configured.
    if links?.areWrong == true { code = .violation }
    return CommandOutcome(output: lines, errors: links?.remarks ?? [], code: code)
  }
}
