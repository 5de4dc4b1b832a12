import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftTraces

/// A run whose traces can be read.
struct FinishedRun {
  /// As the user wrote it, even if a mutant ran another.
  let spec: ExperimentSpec
  let outcome: RunOutcome
  let manifest: Manifest

  var end: Instant { .zero + spec.duration }

  func rows<Row: TraceRow>(_: Row.Type) throws -> [Row] {
    try CSVReader<Row>.readAll(path: "\(outcome.directory)/\(Row.schema.file.name)").rows
  }

  /// The results in which two runs differ, apart from some files.
  func differences(from other: FinishedRun, except ignored: [String] = []) -> [String] {
    let files = manifest.files.filter { $0.name.hasSuffix(".csv") && !ignored.contains($0.name) }
    let (own, others) = (outcome.summary, other.outcome.summary)
    return files.filter { !other.manifest.files.contains($0) }.map(\.name)
      + (own.lines == others.lines && own.unavailable == others.unavailable ? [] : ["the summary"])
  }
}
