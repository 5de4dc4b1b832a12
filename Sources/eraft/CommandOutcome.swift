import ArgumentParser
import Foundation

/// The output and exit code of a short-lived command. Pure commands return one, and only this type prints.
struct CommandOutcome: Hashable {
  /// For standard output; each may have several lines.
  var output: [String] = []
  /// For standard error; each may have several lines.
  var errors: [String] = []
  /// The exit code.
  var code = ExitCode.success

  /// Prints everything; throws the exit code when it is not 0.
  func deliver() throws {
    Self.write(output, to: .standardOutput)
    Self.write(errors, to: .standardError)
    if code != .success { throw code }
  }

  /// Prints everything and ends the process.
  func deliverAndExit() -> Never {
    try? deliver()
    exit(code.rawValue)
  }

  private static func write(_ lines: [String], to file: FileHandle) {
    guard !lines.isEmpty else { return }
    let text = lines.map { Render.printable($0) + "\n" }.joined()
    // A closed pipe (`eraft list | head`) is not an error.
    try? file.write(contentsOf: Data(text.utf8))
  }
}

/// An error that makes a command fail.
struct CommandProblem: Error, CustomStringConvertible {
  /// What went wrong, in a sentence.
  var text: String
  /// The exit code.
  var code = ExitCode.violation

  var description: String { text }
}
