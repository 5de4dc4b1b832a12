import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment

extension Analysis {
  /// An argument for each value that is set. The `=` keeps a value that starts with a hyphen from being read as an option.
  static func options(_ values: KeyValuePairs<String, [String?]>) -> [String] {
    values.flatMap { name, values in values.compactMap { $0.map { "\(name)=\($0)" } } }
  }

  /// Replaces this process with the analysis, which calls this program back for explanations; throws the exit code on
  /// failure.
  static func replaceThisProcess(arguments: [String]) throws {
    guard let analysis = installed else { return try CommandOutcome(errors: [refusal], code: .unusable).deliver() }
    setenv("ERAFT_PROGRAM", CurrentExecutable.path, 1)
    let reason = replaceProcess(with: analysis.command + arguments)
    try CommandOutcome(errors: ["eraft: \(analysis.command[0]): cannot be started: \(reason)"], code: .unusable)
      .deliver()
  }
}
