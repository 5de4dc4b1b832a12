import Foundation

/// Progress output.
enum StandardError {
  /// Writes a text, if there is one. A reader that went away (`2>&1 | head`) is no failure of the command.
  static func write(_ text: String?) {
    if let text { try? FileHandle.standardError.write(contentsOf: Data(text.utf8)) }
  }
}
