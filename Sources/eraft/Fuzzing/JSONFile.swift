import Foundation
import RaftBase
import RaftExperiment

/// A JSON file that a command writes atomically.
enum JSONFile {
  /// Checks before the work begins that the file can be written. Returns the error; nil if it can, or if `path` is nil.
  static func problem(writing path: String?) -> String? {
    guard let path else { return nil }
    let directory = URL(fileURLWithPath: path).deletingLastPathComponent().path
    var isDirectory: ObjCBool = false
    if FileManager.default.fileExists(atPath: path, isDirectory: &isDirectory), isDirectory.boolValue {
      return "\(path): found a directory, expected an output file"
    }
    guard FileManager.default.isWritableFile(atPath: directory) else {
      return "\(path): \(directory) is not a writable directory"
    }
    return nil
  }

  /// Writes an object with sorted keys. Returns the error, or nil on success.
  static func write(_ object: [String: Any], to path: String) -> String? {
    do {
      let data = try JSONSerialization.data(withJSONObject: object, options: [.prettyPrinted, .sortedKeys])
      try ResultFile.write(data + Data("\n".utf8), to: path)
      return nil
    } catch {
      return "\(path): cannot be written: \(ErrorText.reason(error))"
    }
  }
}
