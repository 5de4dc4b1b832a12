import Foundation
import RaftExperiment
import RaftRecomputation
import RaftTraces
import RaftVerification
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Runs specs in a scratch directory. Every run must pass, and agree with its recomputation.
final class CheckedRuns {
  let scratch: Scratch

  init() throws { scratch = try Scratch() }

  func callAsFunction(_ text: String, _ overrides: String...) throws -> RunOutcome {
    let spec = try SpecLoader.parse(text, overrides: overrides).spec
    let outcome = try ExperimentRun(spec, directory: "\(scratch.path)/\(UUID().uuidString)").run()
    #expect(outcome.verdict == .pass)
    let check = DerivedFilesCheck(directory: outcome.directory, manifest: try Manifest(directory: outcome.directory))
    for item in check.run().items where spec.record.history { #expect(item.finding == .follows, "\(item.file)") }
    return outcome
  }
}

extension RunOutcome {
  func read<Row: TraceRow>(_: Row.Type) throws -> [Row] {
    try CSVReader<Row>.readAll(path: "\(directory)/\(Row.schema.file.name)").rows
  }
}
