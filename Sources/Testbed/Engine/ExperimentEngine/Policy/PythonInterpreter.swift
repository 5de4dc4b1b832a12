import Foundation
import RaftExperiment

/// The Python interpreter that started eraft. Its environment may not be activated, so it may not be on `PATH`.
package enum PythonInterpreter {
  /// A policy's command, with `interpreter` in place of a bare `python` or `python3`, also in a script's shebang line.
  package static func substitute(
    in command: [String], interpreter: String? = Analysis.selectedInterpreter
  ) -> [String] {
    guard let interpreter, let program = command.first else { return command }
    if program == "python" || program == "python3" { return [interpreter] + command.dropFirst() }
    guard program.contains("/"), FileManager.default.isExecutableFile(atPath: program),
      let head = try? FileHandle(forReadingFrom: URL(fileURLWithPath: program)).read(upToCount: 64),
      String(decoding: head, as: UTF8.self).prefixMatch(of: /#! *(?:\/usr)?\/bin\/env +python3? *\n/) != nil
    else { return command }
    return [interpreter] + command
  }
}
