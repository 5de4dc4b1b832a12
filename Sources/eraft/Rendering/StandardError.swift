import Foundation

/// Progress output.
enum StandardError {
  /// Writes the text unless it is nil. A closed pipe (`2>&1 | head`) is not an error.
  static func write(_ text: String?) {
    if let text { try? FileHandle.standardError.write(contentsOf: Data(text.utf8)) }
  }
}
