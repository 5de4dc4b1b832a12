import ArgumentParser
import Raft
import RaftBase
import RaftExperiment
import RaftNetns
import RaftTraces

/// `eraft capture verify RUN_DIR`: compares a run's links, as captured, with their models.
struct CaptureVerifyCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify",
    abstract: "Compare a run's links with their models, using the packets captured on both sides of the switch.",
    discussion: """
      Writes links.csv to the run directory, and marks the run as invalid in its manifest if a link did not behave \
      as configured.

      Exit codes: 0 all links behaved as configured; 1 at least one did not; 2 inconclusive, because the capture is \
      missing or unreadable, or the links carried too few packets.
      """
  )

  @Argument(help: "The run directory.", completion: .directory)
  var directory: String

  @Option(
    help: ArgumentHelp(
      "The tolerances for the median and the 99th percentile of a link's delay, in microseconds.",
      valueName: "p50,p99"))
  var bound = DelayBound(LinkBounds())

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    do {
      let run = try RunDirectory(ended: directory)
      let report = try LinkVerification.verify(run: directory, bounds: bound.bounds)
      try report.write(to: run)
      let code: ExitCode =
        switch report.outcome {
        case .asConfigured: .success
        case .wrong: .violation
        case .unchecked: .unusable
        }
      return CommandOutcome(
        output: [CaptureRendering.text(of: report)], errors: report.remarks.map { "\(directory): \($0)" }, code: code)
    } catch {
      return CommandOutcome(errors: ["eraft: \(ErrorText.message(error))"], code: .unusable)
    }
  }
}

/// Two bounds on the command line, such as `40,400`.
struct DelayBound: ExpressibleByArgument {
  var bounds: LinkBounds

  init(_ bounds: LinkBounds) { self.bounds = bounds }

  /// Parses two integers, in microseconds.
  init?(argument: String) {
    let parts = argument.split(separator: ",", omittingEmptySubsequences: false).map { UInt32($0) }
    guard parts.count == 2, let p50 = parts[0], let p99 = parts[1] else { return nil }
    bounds = LinkBounds(p50: .microseconds(Int64(p50)), p99: .microseconds(Int64(p99)))
  }

  /// The default as the help shows it.
  var defaultValueDescription: String { "\(bounds.p50.nanoseconds / 1_000),\(bounds.p99.nanoseconds / 1_000)" }
}
