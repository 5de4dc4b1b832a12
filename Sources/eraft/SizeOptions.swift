import ArgumentParser
import RaftSweeps

/// Whether `run` and `sweep` check that their runs fit this machine.
struct SizeOptions: ParsableArguments {
  /// Ends a refusal.
  static let override = "; --no-size-check starts it anyway"

  @Flag(help: "Start even if the estimate exceeds this machine's memory or free disk space.")
  var noSizeCheck = false

  func limits(writingTo directory: String) -> HostLimits { noSizeCheck ? .unlimited : HostLimits(writingTo: directory) }
}
