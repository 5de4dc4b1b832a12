import Foundation
import RaftBase
import RaftExperiment
import RaftExperimentEngine

/// The directory of a run's processes: their configurations, logs and data, below the run directory.
///
/// It is removed when the run ends, for any reason.
final class ProcessDirectory {
  /// The directory's name in the run directory.
  static let name = "processes"
  /// The name of the spec that load generators read.
  static let specName = "spec.yaml"
  /// The run directory.
  let run: String
  let path: String
  private var guardian: GuardedDirectory?

  /// Creates the directory, replacing that of an earlier run. With `keeps` it is not removed at the end.
  init(in run: String, keeps: Bool) throws {
    self.run = URL(fileURLWithPath: run).standardizedFileURL.path
    path = self.run + "/" + ProcessDirectory.name
    if FileManager.default.fileExists(atPath: path) { try FileManager.default.removeItem(atPath: path) }
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: false)
    guard !keeps else { return }
    guardian = try GuardedDirectory(guarding: path)
  }

  func write(_ text: String, to name: String) throws {
    try Data(text.utf8).write(to: URL(fileURLWithPath: "\(path)/\(name)"))
  }

  var specPath: String { "\(path)/\(Self.specName)" }

  func write(_ spec: StoredSpec) throws {
    try spec.inputs.write(to: path)
    try write(spec.yaml, to: Self.specName)
  }

  /// The last lines of a file, for messages.
  func tail(of name: String) -> String {
    let text = (try? String(contentsOfFile: "\(path)/\(name)", encoding: .utf8)) ?? ""
    return text.split(separator: "\n").suffix(3).joined(separator: "\n")
  }

  /// Removes the directory, when all processes have ended.
  func remove() { guardian?.remove() }
}
