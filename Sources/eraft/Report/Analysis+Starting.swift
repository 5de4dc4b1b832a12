import ArgumentParser
import Foundation
import RaftBase

extension Analysis {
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
