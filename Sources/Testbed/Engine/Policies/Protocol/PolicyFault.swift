import RaftBase

/// Why a policy gave no response for an epoch. The run continues as if it had proposed nothing.
package enum PolicyFault: Error, Hashable, Sendable {
  /// The command could not be started, with the system's error message.
  case notStarted(String)
  /// No complete reply arrived within the timeout.
  case timedOut(milliseconds: Int)
  /// The command exited or was killed by a signal; `lastWords` is the last line of its standard error.
  case ended(ProcessEnd, lastWords: String)
  /// The reply was longer than the limit, in bytes.
  case answerTooLong(limit: Int)
  /// The reply is not a valid list of actions.
  case badAnswer(ActionDecodingError)
  /// The command used up its restart and failed again; it is not called again.
  case leftOff
}

extension PolicyFault: CustomStringConvertible {
  /// What went wrong, in one line.
  package var description: String {
    switch self {
    case .notStarted(let words): "the policy's command could not be started: \(words)"
    case .timedOut(let milliseconds): "the policy's command gave no answer within \(milliseconds) ms"
    case .ended(.exit(let code), let words): "the policy's command ended with exit code \(code)\(Self.quoted(words))"
    case .ended(.signal(let number), let words):
      "the policy's command was ended by signal \(number)\(Self.quoted(words))"
    case .answerTooLong(let limit): "the policy's reply is longer than \(limit) bytes; expected one line"
    case .badAnswer(let error): "the policy's reply is invalid: \(error)"
    case .leftOff: "the policy's command failed again after its restart; it is not asked any more"
    }
  }

  private static func quoted(_ words: String) -> String { words.isEmpty ? "" : "; it said: \(words)" }
}
