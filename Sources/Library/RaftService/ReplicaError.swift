/// The reason a replica's operation failed, and whether it may have taken effect anyway.
public struct ReplicaError: Error, Hashable, Sendable, CustomStringConvertible {
  /// What went wrong.
  public var reason: Reason
  /// Whether the command may have taken effect, or still may. If so, a retry could apply it twice; retry only commands
  /// that are idempotent, for example because they carry their own ID.
  public var mayHaveHappened: Bool

  /// What went wrong.
  public enum Reason: Hashable, Sendable {
    /// The configuration is invalid; the text says why.
    case configuration(String)
    /// The node cannot start; the text says why.
    case cannotStart(String)
    /// The node stopped to protect committed data, or its disk failed; the text says why.
    case failed(String)
    /// The node has stopped.
    case stopped
    /// The operation timed out.
    case deadline
    /// The task was cancelled.
    case cancelled
    /// The command or query is too large.
    case tooLarge(bytes: Int, limit: Int)
    /// The result is too large. A command still took effect, but its result is not kept for retries.
    case resultTooLarge
    /// The group no longer knows whether it applied the command, because too many others followed it.
    case forgotten
    /// The state machine could not decode the command or query, or the caller could not decode the result: their
    /// versions differ.
    case notUnderstood
    /// The group rejected a membership change, or has removed this node; the text says why.
    case refused(String)
  }

  init(_ reason: Reason, mayHaveHappened: Bool = false) {
    self.reason = reason
    self.mayHaveHappened = mayHaveHappened
  }

  static func configuration(_ text: String) -> ReplicaError { ReplicaError(.configuration(text)) }

  /// A readable message.
  public var description: String {
    let what =
      switch reason {
      case .configuration(let text): text
      case .cannotStart(let text): "the node cannot start: \(text)"
      case .failed(let text): "the node stopped: \(text)"
      case .stopped: "the node has stopped"
      case .deadline: "the operation timed out"
      case .cancelled: "the task was cancelled"
      case .tooLarge(let bytes, let limit): "found \(bytes) bytes, expected at most \(limit)"
      case .resultTooLarge:
        mayHaveHappened ? "the command took effect, but its result is too large" : "the result is too large"
      case .forgotten: "the group no longer remembers whether it applied the command"
      case .notUnderstood:
        mayHaveHappened ? "cannot decode the result" : "the state machine cannot decode the request"
      case .refused(let text): text
      }
    return mayHaveHappened && reason != .resultTooLarge ? "\(what); the command may have taken effect" : what
  }
}
