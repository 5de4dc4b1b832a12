import ArgumentParser
import RaftExperiment

/// The options that say which operations count, and which of them are good. The analysis parses their values.
struct MeasurementOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Do not count the operations that start before this time.", valueName: "duration"))
  var warmup: String?

  @Option(
    help: ArgumentHelp(
      "The SLO of all operations, or `read=50ms` and `write=200ms`. Can be repeated.", valueName: "latency"))
  var slo: [String] = []

  var arguments: [String] { Analysis.options(["--warmup": [warmup], "--slo": slo]) }
}
