import Foundation
import RaftBase

/// The package `eraft_analysis` as it is installed here: a command that runs it.
struct Analysis: Hashable {
  /// The program, and the arguments that come before all others.
  var command: [String]

  /// What is said when there is none.
  static let refusal = """
    eraft: found no Python environment with eraft_analysis: there is no checkout with a .venv at or above the current \
    directory or the program's, and no eraft-analysis on the PATH; in a checkout of eraft, make python makes it
    """

  /// The one that this program finds from where it is and where it was called.
  static var installed: Analysis? {
    let program = URL(fileURLWithPath: CurrentExecutable.path).deletingLastPathComponent().path
    // An installed eraft has its analysis in the same directory, which may not be on the PATH.
    let path = "\(program):\(ProcessInfo.processInfo.environment["PATH"] ?? "")"
    return find(from: [FileManager.default.currentDirectoryPath, program], path: path)
  }

  /// The environment `.venv` of the nearest directory from these on upwards, else `eraft-analysis` on the search path.
  static func find(
    from places: [String], path: String = ProcessInfo.processInfo.environment["PATH"] ?? "",
    isProgram: (String) -> Bool = FileManager.default.isExecutableFile
  ) -> Analysis? {
    for place in places {
      var folder = URL(fileURLWithPath: place, isDirectory: true).standardizedFileURL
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
