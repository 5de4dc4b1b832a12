import ArgumentParser
import RaftExperimentEngine

/// The command line: `eraft validate`, `eraft list` and so on.
///
/// All commands share their exit codes: 0 success; 1 a run failed or a check found a violation; 2 invalid command line or
/// input, or a check could not finish.
@main
struct EraftCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "eraft",
    abstract: "A Raft testbed: runs an experiment from a spec, writes its traces, and checks them.",
    discussion: """
      Exit codes: 0 success; 1 a run failed or a check found a violation; 2 invalid command line or input, or a \
      check could not finish.

      Paths that begin with docs/ are pages of the manual, which `eraft manual` locates.
      """,
    version: BuiltInSpecs.installed.version ?? Version.current,
    groupedSubcommands: [
      CommandGroup(
        name: "Everyday",
        subcommands: [
          InitCommand.self, RunCommand.self, SweepCommand.self, PlotCommand.self, ReportCommand.self,
          ReproduceCommand.self, EvaluateCommand.self, ImportCommand.self, ManualCommand.self,
        ]),
      CommandGroup(
        name: "Spec",
        subcommands: [
          ValidateCommand.self, ListCommand.self, LocateCommand.self, ExperimentsCommand.self, DesignCommand.self,
        ]),
      CommandGroup(
        name: "Checking",
        subcommands: [ExplainCommand.self, CheckCommand.self, TwinCommand.self, FuzzCommand.self]),
      CommandGroup(
        name: "Real node",
        subcommands: [
          NodeCommand.self, AdminCommand.self, LoadCommand.self, CertsCommand.self, InspectCommand.self,
        ]),
      CommandGroup(
        name: "Machine and network",
        subcommands: [
          MachinesCommand.self, CalibrateCommand.self, WanCommand.self, CaptureCommand.self, HostCommand.self,
          AdapterCommand.self, ProviderCommand.self,
        ]),
    ]
  )

  /// Runs the command that the process was started with.
  static func main() async {
    PolicyLibrary.export()
    do {
      var command = try parseAsRoot()
      if var command = command as? any AsyncParsableCommand {
        try await command.run()
      } else {
        try command.run()
      }
    } catch {
      end(of: error).deliverAndExit()
    }
  }

  /// The output and exit code for an error that ends the process.
  ///
  /// ArgumentParser's own code for a bad command line is 64; here it is 2.
  static func end(of error: any Error) -> CommandOutcome {
    let code = exitCode(for: error)
    let message = fullMessage(for: error)
    let lines = message.isEmpty ? [] : [message]
    if code == .success { return CommandOutcome(output: lines) }
    // A command that throws its own exit code has already printed its message.
    if let own = error as? ExitCode { return CommandOutcome(errors: lines, code: own) }
    return CommandOutcome(errors: lines, code: code == .validationFailure ? .unusable : code)
  }
}

extension ExitCode {
  /// A run failed, or a check found a violation.
  static let violation = ExitCode(1)
  /// The command line or input is invalid, or a check could not finish.
  static let unusable = ExitCode(2)
}
