import RaftBase

/// An error in reading or writing the files of a run.
package enum TraceError: Error, Hashable, Sendable {
  /// A system call on a file failed; `code` is its `errno`.
  case system(operation: String, path: String, code: Int32)
  /// A field or a whole line does not match its schema.
  case malformed(file: String, line: Int, column: String, found: String, expected: String)
  /// A JSON file does not have the members of its kind.
  case invalid(file: String, JSONProblem)
  /// A line is longer than the reader accepts.
  case lineTooLong(file: String, line: Int, limit: Int)
  /// The directory for a run has other contents, which are never deleted.
  case notARunDirectory(path: String)
  /// Another process is writing this run directory now.
  case inUse(path: String)
  /// The run's name is not a plain file name.
  case badName(String)
}

extension TraceError: CustomStringConvertible {
  /// A one-line message: the error, its location, and what was expected.
  package var description: String {
    switch self {
    case .system(let operation, let path, let code):
      "cannot \(operation) \(path): \(SystemError.reason(code))"
    case .malformed(let file, let line, let column, let found, let expected):
      "\(file):\(line): \(column): found \(found), expected \(expected)"
    case .invalid(let file, let problem): "\(file): \(problem)"
    case .lineTooLong(let file, let line, let limit):
      "\(file):\(line): the line is longer than \(limit) bytes"
    case .notARunDirectory(let path):
      "\(path) is not empty and has no manifest.json that this eraft can read: it is not a run directory and was left unchanged"
    case .inUse(let path):
      "\(path) is being written by another process"
    case .badName(let name):
      "\"\(name)\" is no name for a run: use letters, digits, '.', '_' and '-', not starting with '.' or '-'"
    }
  }
}
