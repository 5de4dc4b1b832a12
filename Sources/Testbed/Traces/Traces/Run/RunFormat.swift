/// The formats of run directories, by the number in their manifests.
///
/// `docs/guides/upgrading.md` says which version of the program wrote which one. Readers read all of them.
package enum RunFormat: Int, Hashable, Comparable, Sendable, CaseIterable {
  /// Some of its metrics follow older definitions; see ``metricsWithOlderDefinitions``.
  case first = 1
  /// Adds the end of the load, the summary, and remarks to the manifest.
  case second = 2
  /// Adds weights, `segments.csv`, zones, and standard errors.
  case third = 3
  /// Adds `instances.csv`, `inputs/` and the counts of shed operations.
  case fourth = 4
  /// Adds relays, feeds and read leases to `traffic.csv`, and CPU credits to `cost.csv`. The weights of operations vary, and the summary has the largest.
  case fifth = 5
  /// Adds `site_outages.csv`, `tolerance.csv` and typed remarks. An incomplete run no longer passes.
  case sixth = 6
  /// The spec has `start`. The leader at time zero has a row in `elections.csv`, but is no election of the summary. Adds the trigger `stop`.
  case seventh = 7

  /// The one that runs are written in.
  package static let current = RunFormat.seventh

  /// Orders by age, oldest first.
  package static func < (left: RunFormat, right: RunFormat) -> Bool { left.rawValue < right.rawValue }

  /// The metrics that follow older definitions in this format. Each entry names the files and the difference.
  package var metricsWithOlderDefinitions: [String] {
    switch self {
    case .first:
      [
        "outages.csv: only operations that ended before the next success counted, so outages are missing or too short",
        "latency.csv, latency_windows.csv, availability.csv: a scan or read-modify-write counts once per command",
        "traffic.csv: messages count when they were handed to the network card, not when they left it",
        "epochs.csv: an epoch costs what the instances at its end would for all of it, at the prices then",
        "all files of sampled runs: times are those simulated, with nothing between the parts of epochs",
      ]
    case .second:
      [
        "all files of sampled runs: they describe one fixed window per epoch, and are no estimates of the whole run",
        "outages.csv: an outage may begin or go on after the load has ended",
      ]
    case .third, .fourth, .fifth, .sixth, .seventh: []
    }
  }
}
