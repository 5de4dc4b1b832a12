import Foundation
import RaftBase

/// The command that runs the Python package `eraft_analysis`.
package struct Analysis: Hashable, Sendable {
  /// The program and its leading arguments.
  package var command: [String]

  /// The error message if none is found.
  package static let refusal = """
    eraft: found no Python environment with eraft_analysis; set ERAFT_PYTHON to an interpreter that has it, add \
    eraft-analysis to PATH, or run make python in a checkout of eraft
    """

  /// The value of `ERAFT_PYTHON`, which the Python package sets.
  package static var selectedInterpreter: String? {
    ProcessInfo.processInfo.environment["ERAFT_PYTHON"].flatMap { $0.isEmpty ? nil : $0 }
  }

  package init(command: [String]) { self.command = command }

  /// The analysis for this process.
  package static var installed: Analysis? {
    find(
      interpreter: selectedInterpreter,
      programDirectory: URL(fileURLWithPath: CurrentExecutable.path).deletingLastPathComponent().path,
      workingDirectory: FileManager.default.currentDirectoryPath,
      path: ProcessInfo.processInfo.environment["PATH"] ?? "")
  }

  /// The first of: `interpreter`; the installation's own analysis; the `.venv` of a checkout around the working directory or
  /// the program; `eraft-analysis` on `path`. Installations come first because a checkout may have another version.
  package static func find(
    interpreter: String? = nil, programDirectory: String, workingDirectory: String, path: String,
    isProgram: (String) -> Bool = FileManager.default.isExecutableFile
  ) -> Analysis? {
    // -P keeps modules in the working directory from shadowing installed ones.
    if let interpreter { return Analysis(command: [interpreter, "-P", "-m", "eraft_analysis"]) }
    let own = "\(programDirectory)/eraft-analysis"
    if isProgram(own) { return Analysis(command: [own]) }
    for start in [workingDirectory, programDirectory] {
      var folder = URL(fileURLWithPath: start, isDirectory: true).standardizedFileURL
      while true {
        let python = folder.appendingPathComponent(".venv/bin/python").path
        // An unrelated `.venv` may not contain the analysis package.
        let stamp = folder.appendingPathComponent("analysis/eraft_analysis/__main__.py").path
        if isProgram(python), FileManager.default.fileExists(atPath: stamp) {
          return Analysis(command: [python, "-m", "eraft_analysis"])
        }
        guard folder.path != "/" else { break }
        folder.deleteLastPathComponent()
      }
    }
    let installed = path.split(separator: ":").map { "\($0)/eraft-analysis" }.first(where: isProgram)
    return installed.map { Analysis(command: [$0]) }
  }
}
