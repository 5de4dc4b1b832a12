import ArgumentParser
import Dispatch
import Foundation
import RaftBase
import RaftExperiment
import RaftSweeps
import RaftVerification
import Synchronization

/// `eraft sweep SPEC`: runs an experiment once for each combination of the values that its `sweep` names.
struct SweepCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "sweep",
    abstract: "Run every combination of a spec's sweep values.",
    usage: """
      eraft sweep SPEC [--out DIR] [--jobs N] [--fresh]
      eraft sweep SPEC --slurm [--out DIR] [--jobs N] [--sbatch OPTION]...
      eraft sweep SPEC --plan DIR
      eraft sweep --plan DIR [--task K | --gather | --slurm]
      """,
    discussion: """
      Each run gets its own directory under runs/<name>-sweep/ or --out, and a row in sweep.csv there. Rows are in \
      the order of the combinations, regardless of --jobs. Ctrl-C stops the runs in progress and keeps the \
      completed ones and their rows; repeat the command to resume. An earlier sweep that this one replaces is kept in \
      .previous/N/ there. Runs of real processes follow the simulated ones, one at a time and seed by seed.

      --plan writes the runs as numbered tasks, which any machines that share the directory can execute: as a job \
      array with --slurm, or from another scheduler with --task. Exit codes: 0 every check of every run passed; 1 a \
      run failed, failed a check, is missing or was interrupted; 2 invalid spec or command line, or a check could \
      not finish.
      """
  )

  @Argument(
    help: "A YAML file, or the name of a built-in spec such as E9.",
    completion: .file(extensions: ["yaml", "yml"]),
    transform: { try BuiltInSpecs.installed.path(of: $0) })
  var spec: String?

  @OptionGroup var values: SpecValues

  @OptionGroup var machines: MachineOptions

  @OptionGroup var size: SizeOptions

  @Option(
    help: ArgumentHelp("The output directory for the runs and the table.", valueName: "dir"), completion: .directory)
  var out: String?

  @Option(
    help: ArgumentHelp(
      "The number of concurrent simulations; by default one per CPU core, or with --slurm as many as the cluster allows.",
      valueName: "n"))
  var jobs: Int?

  @Flag(help: "Repeat all runs, including completed ones.")
  var fresh = false

  @Flag(help: "Stop all runs once one has failed or has not passed a check.")
  var failFast = false

  @Option(
    help: ArgumentHelp(
      """
      With a spec, write its runs to this directory as tasks without running them. Without a spec, use the tasks \
      in it.
      """,
      valueName: "dir"), completion: .directory)
  var plan: String?

  @Option(help: ArgumentHelp("Run one task of a plan, such as 7, or a range, such as 7..12.", valueName: "k"))
  var task: SweepTaskRange?

  @Flag(help: "Write the table from the existing runs, and list the missing ones.")
  var gather = false

  @Flag(help: "Submit the runs as a Slurm job array, wait for them, and write the table.")
  var slurm = false

  @Option(
    parsing: .unconditionalSingleValue,
    help: ArgumentHelp(
      "An option for sbatch, such as --sbatch --partition=long. Can be repeated.", valueName: "option"))
  var sbatch: [String] = []

  @Option(help: ProgressFile.help, completion: .file())
  var progressFile: String?

  func validate() throws {
    try ProgressFile.validate(progressFile)
    if let jobs, !(1...1_024).contains(jobs) { throw ValidationError("--jobs must be between 1 and 1024, not \(jobs)") }
    if !sbatch.isEmpty, !slurm { throw ValidationError("--sbatch requires --slurm") }
    if failFast, slurm || gather || task != nil || (spec != nil && plan != nil) {
      throw ValidationError("--fail-fast requires a sweep that runs as a whole on this machine")
    }
    if spec == nil {
      guard plan != nil else { throw ValidationError("Missing expected argument '<spec>', or --plan with a directory") }
      guard out == nil, !fresh, values.overrides.isEmpty, values.seed == nil, values.world == nil, machines.hosts == nil
      else {
        throw ValidationError("--out, --fresh, --set, --seed, --world and --hosts require a spec: a plan has its own")
      }
      guard [task != nil, gather, slurm].count(where: { $0 }) <= 1 else {
        throw ValidationError("--task, --gather and --slurm are mutually exclusive")
      }
    } else {
      guard task == nil, !gather else { throw ValidationError("--task and --gather require --plan without a spec") }
      guard plan == nil || (out == nil && !slurm && jobs == nil) else {
        throw ValidationError("--plan does not run a spec; with --slurm or --jobs, set the directory with --out")
      }
    }
  }

  func run() throws {
    let interruption = Interruption()
    let line = Mutex(SweepLine(isTerminal: isatty(STDERR_FILENO) == 1))
    let outcome = outcome(
      isInterrupted: { interruption.wasAsked },
      progress: { progress, seconds in StandardError.write(line.withLock { $0.update(progress, wallSeconds: seconds) })
      },
      ask: { question in
        StandardError.write(line.withLock { $0.clear() })
        guard isatty(STDIN_FILENO) == 1, isatty(STDERR_FILENO) == 1 else { return nil }
        StandardError.write(question)
        return readLine()
      })
    StandardError.write(line.withLock { $0.clear() })
    try outcome.deliver()
  }

  /// Runs the command. `progress` receives the progress and elapsed seconds, on any thread. `ask` prompts the user, if there is
  /// a terminal.
  func outcome(
    isInterrupted: @escaping @Sendable () -> Bool = { false },
    progress: @escaping @Sendable (SweepProgress, Double) -> Void = { _, _ in },
    ask: (_ question: String) -> String? = { _ in nil }
  ) -> CommandOutcome {
    let began = DispatchTime.now().uptimeNanoseconds
    let seconds = { @Sendable in Double(DispatchTime.now().uptimeNanoseconds - began) / 1e9 }
    var warnings: [String] = []
    var kept: KeptResults?
    var notes: [String] { warnings + (kept?.takeNotes() ?? []) }
    do {
      let opened: SweepDirectory
      if let spec {
        let loaded = try SweepPlan.load(spec: spec, overrides: values.all, seed: values.seed, hosts: machines.hosts)
        let directory = plan ?? out ?? "runs/\(loaded.runs[0].spec.name)-sweep"
        warnings = loaded.warnings.map(\.description)
        if plan == nil, !slurm { try checkMachine(for: loaded, in: directory) }
        let displaced = try KeptResults(in: directory)
        kept = displaced
        opened = try SweepDirectory(directory, planning: loaded, fresh: fresh, kept: displaced) { warnings.append($0) }
      } else {
        opened = try SweepDirectory(plan ?? ".")
        kept = try KeptResults(in: opened.path)
      }
      let sweep = opened.plan
      let directory = opened.path
      if let task, task.numbers.upperBound > sweep.tasks.count {
        throw SweepError("--task: found \(task.numbers.upperBound), expected at most \(sweep.tasks.count)")
      }
      let selected = task?.indices ?? sweep.tasks.indices
      let file = progressFile.map { ProgressFile(path: $0, total: Double(selected.count), unit: .runs, out: directory) }
      file?.update(
        done: Double(sweep.results(in: directory)[selected].count(where: \.isComplete)), wallSeconds: seconds())
      defer { file?.finish(done: Double(sweep.results(in: directory)[selected].count { !$0.isMissing })) }
      let report = { @Sendable (step: SweepProgress) in
        file?.update(done: Double(step.ended), wallSeconds: seconds())
        progress(step, seconds())
      }
      var outcome =
        if spec != nil, plan != nil {
          CommandOutcome(output: [Self.explanation(of: sweep, in: directory)])
        } else if gather {
          try SweepReport.gather(sweep, sweep.results(in: directory), in: directory).outcome()
        } else if task != nil {
          try make(sweep.tasks[selected], of: sweep, in: directory, isInterrupted) {
            file?.update(done: Double($0), wallSeconds: seconds())
          }
        } else if slurm {
          try submit(sweep, in: directory, isInterrupted, report, seconds, ask)
        } else {
          try make(sweep, in: directory, isInterrupted, report, seconds)
        }
      try opened.finish()
      outcome.errors = notes + outcome.errors
      return outcome
    } catch let error as SpecError {
      return CommandOutcome(errors: error.problems.map(\.description), code: .unusable)
    } catch let error as SweepError {
      return CommandOutcome(errors: notes + [error.isAboutSpec ? "\(error)" : "eraft: \(error)"], code: .unusable)
    } catch {
      return CommandOutcome(errors: notes + ["eraft: \(ErrorText.message(error))"], code: .violation)
    }
  }

  // MARK: Parts

  private static func explanation(of plan: SweepPlan, in directory: String) -> String {
    let command = "eraft sweep --plan \(ShellWord.quoted(directory))"
    return """
      \(plan.name): \(plan.tasks.count) tasks in \(directory)
      one run:        \(command) --task K    K from 1 to \(plan.tasks.count), anywhere, in any order
      all with Slurm: \(command) --slurm
      the rest here:  \(command)
      the table:      \(command) --gather
      """
  }

  /// Comes before the plan, so that a sweep that cannot start here displaces nothing.
  private func checkMachine(for sweep: LoadedSweep, in directory: String) throws {
    let limits = size.limits(writingTo: directory)
    for run in sweep.runs {
      guard let refusal = limits.refusal(of: run.spec) else { continue }
      throw SweepError("run \(run.number) \(refusal)\(SizeOptions.override)")
    }
    // This may re-execute the program. Whether a refusal matters depends on the runs that are missing.
    if sweep.runs.contains(where: { $0.spec.world == .netns }) { _ = RealRun.refusal(of: .netns) }
  }

  /// Checks that the missing tasks fit this machine, and returns how many of them may run at once.
  private func fittingJobs(_ wanted: Int, among indices: Range<Int>, of plan: SweepPlan, in directory: String) throws
    -> Int
  {
    let limits = size.limits(writingTo: directory)
    let open = plan.incompleteTasks(among: indices, in: directory)
    if let refusal = try limits.refusal(of: open, in: directory) { throw SweepError(refusal + SizeOptions.override) }
    let jobs = limits.jobs(wanted, for: open)
    if jobs < wanted { StandardError.write("eraft: note: using \(jobs) of \(wanted) jobs, to fit the memory\n") }
    return jobs
  }

  /// The real tasks and their runner. Checks that this machine can run those that are missing, prints how long they will take,
  /// and asks if they cost money.
  private func realTasks(
    among indices: Range<Int>, of plan: SweepPlan, in directory: String, _ isInterrupted: () -> Bool
  ) throws
    -> (tasks: [RealTask], runner: RealRun)
  {
    let real = plan.realTasks(among: indices, in: directory)
    guard !real.isEmpty else { return ([], RealRun()) }
    let results = plan.results(in: directory)
    let open = real.filter { !results[$0.index].isComplete }
    if let refusal = Set(open.map(\.world)).compactMap(RealRun.refusal).first { throw SweepError(refusal) }
    let time = StatusLine.clock(open.reduce(0) { $0 + $1.seconds })
    if !open.isEmpty { StandardError.write("real runs to do: \(open.count), one at a time, in about \(time)\n") }
    let limits = plan.spendingLimits(of: open, in: directory)
    guard !limits.isEmpty else { return (real, RealRun()) }
    let total = limits.reduce(Money.zero, +).usd
    let statement = "Worst case: \(total) USD (hosts.provider.max_usd of \(limits.count) runs), plus data transfer."
    guard machines.approve(statement, unless: isInterrupted) else {
      throw SweepError("nothing was launched; to approve the cost without being asked, pass --yes")
    }
    return (real, RealRun(isCostApproved: true))
  }

  /// Executes all tasks on this machine.
  private func make(
    _ plan: SweepPlan, in directory: String, _ isInterrupted: @escaping @Sendable () -> Bool,
    _ progress: @escaping @Sendable (SweepProgress) -> Void, _ seconds: () -> Double
  ) throws -> CommandOutcome {
    try plan.refuseOtherProgram(in: directory)
    let wanted = jobs ?? ProcessInfo.processInfo.activeProcessorCount
    let jobs = try fittingJobs(wanted, among: plan.tasks.indices, of: plan, in: directory)
    let (real, runner) = try realTasks(among: plan.tasks.indices, of: plan, in: directory, isInterrupted)
    // Other processes may be executing the same plan; a random start reduces duplicate work.
    let results = plan.execute(
      in: directory, jobs: jobs, startsAtRandom: spec == nil, real: real, realRun: runner,
      failsFast: failFast, isInterrupted: isInterrupted, progress: progress)
    return try SweepReport.gather(plan, results, in: directory)
      .outcome(wallSeconds: seconds(), wasInterrupted: isInterrupted())
  }

  /// Executes the tasks of `--task` in order. `progress` receives the number that have ended.
  private func make(
    _ tasks: ArraySlice<SweepTask>, of plan: SweepPlan, in directory: String, _ isInterrupted: () -> Bool,
    progress: (Int) -> Void
  ) throws -> CommandOutcome {
    try plan.refuseOtherProgram(in: directory)
    _ = try fittingJobs(1, among: tasks.indices, of: plan, in: directory)
    let runner = try realTasks(among: tasks.indices, of: plan, in: directory, isInterrupted).runner
    var (outcome, results) = (CommandOutcome(), [SweepResult]())
    for task in tasks where !isInterrupted() {
      let result = task.make(
        of: plan, in: directory, realRun: runner, isInterrupted: isInterrupted,
        passed: { _ in progress(results.count) })
      results.append(result)
      switch result {
      case .complete(let measures):
        outcome.output += ["\(task.run): \(measures.verdict.rawValue)"] + Render.remarks(measures.remarks)
      case .failed(let reason): outcome.errors.append("eraft: \(task.run): \(reason)")
      case .missing: outcome.errors.append("eraft: \(task.run): interrupted")
      }
    }
    outcome.code = results.count < tasks.count ? .violation : SweepReport.code(results)
    return outcome
  }

  /// Runs the missing tasks on Slurm.
  private func submit(
    _ plan: SweepPlan, in directory: String, _ isInterrupted: () -> Bool, _ progress: (SweepProgress) -> Void,
    _ seconds: () -> Double, _ ask: (String) -> String?
  ) throws -> CommandOutcome {
    try plan.refuseOtherProgram(in: directory)
    let real = plan.realTasks(among: plan.tasks.indices, in: directory)
    if !plan.spendingLimits(of: real, in: directory).isEmpty {
      throw SweepError("--slurm: found runs whose machines cost money, expected them to run from this computer")
    }
    if !real.isEmpty, jobs != 1, !sbatch.contains("--exclusive") {
      throw SweepError("--slurm: real runs would disturb each other; add --jobs 1 or --sbatch --exclusive")
    }
    let submission = SlurmSubmission(
      plan: plan, directory: directory, limit: jobs, options: sbatch, program: CurrentExecutable.path)
    var notes: [String] = []
    let (queued, errors) = try submission.run(isInterrupted: isInterrupted, progress: progress)
    if let array = queued {
      if ask("Keep job \(array.job) running? [Y/n] ")?.lowercased().hasPrefix("n") == true {
        try array.cancel()
        notes.append("job \(array.job) was cancelled")
      } else {
        let cancel = array.cancelCommand.joined(separator: " ")
        notes.append(
          "job \(array.job) is still running; repeat the command to wait for it, or cancel it with \(cancel)")
      }
    }
    var outcome = try SweepReport.gather(plan, plan.results(in: directory), in: directory)
      .outcome(wallSeconds: seconds(), wasInterrupted: queued != nil)
    outcome.output += notes
    outcome.errors += errors
    return outcome
  }
}
