import Raft

/// A question for a machine's metadata service.
struct MetadataRequest: Hashable, Sendable {
  enum Method: String, Sendable { case get = "GET", put = "PUT", post = "POST" }

  struct Field: Hashable, Sendable {
    var name: String
    var value: String
  }

  var method = Method.get
  /// The path with its parameters.
  var path: String
  /// The header fields that the service wants.
  var fields: [Field]
  var body = ""
  /// How long the service may take; it counts as silent afterwards.
  var timeout = TimeSpan.seconds(2)
}

/// What became of a question.
enum MetadataAnswer: Hashable, Sendable, CustomStringConvertible {
  /// The service answered.
  case response(status: Int, etag: String? = nil, body: String = "")
  /// Nothing came in time, or the connection ended before.
  case silence
  /// There was no connection.
  case unreachable(String)

  /// The value in words.
  var description: String {
    switch self {
    case .response(let status, _, _): "status \(status)"
    case .silence: "timed out"
    case .unreachable(let reason): reason
    }
  }
}

/// What an answer means for who wants to know of interruptions.
enum MetadataOutcome: Hashable, Sendable {
  /// The machine is to go.
  case notice(InterruptionNoticeSource)
  /// There is no notice yet.
  case nothing
  /// Another question comes first.
  case askMore
  /// The service does not tell.
  case trouble(MetadataError)
}

/// Why a service does not tell whether the machine is to go.
enum MetadataError: Hashable, Sendable, CustomStringConvertible {
  case unreachable
  case silent
  case busy
  case off
  case tokenLost
  case tokenRefused
  case notUnderstood

  /// What an answer amounts to that says nothing of what was asked.
  init(_ answer: MetadataAnswer) {
    switch answer {
    case .unreachable: self = .unreachable
    case .silence: self = .silent
    case .response(403, _, _): self = .off
    case .response(let status, _, _): self = status == 429 || status >= 500 ? .busy : .notUnderstood
    }
  }

  /// The value in words.
  var description: String {
    switch self {
    case .unreachable: "it is unreachable"
    case .silent: "it does not respond"
    case .busy: "it is busy or failing"
    case .off: "it is turned off for this machine, or forbids the request"
    case .tokenLost:
      "it requires a token, but the token response does not arrive; in a container the machine's hop limit "
        + "for metadata responses has to be 2"
    case .tokenRefused: "it requires a token, but rejects the tokens that it issues"
    case .notUnderstood: "its response has an unexpected format; is `cloud` in the node's file the right one?"
    }
  }
}
