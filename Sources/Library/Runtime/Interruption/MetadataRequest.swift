import Raft

/// An HTTP request to a machine's metadata service.
struct MetadataRequest: Hashable, Sendable {
  enum Method: String, Sendable { case get = "GET", put = "PUT", post = "POST" }

  struct Field: Hashable, Sendable {
    var name: String
    var value: String
  }

  var method = Method.get
  /// The path with its parameters.
  var path: String
  /// The header fields that the service requires.
  var fields: [Field]
  var body = ""
  /// The request's timeout.
  var timeout = TimeSpan.seconds(2)
}

enum MetadataResponse: Hashable, Sendable, CustomStringConvertible {
  /// The service responded.
  case response(status: Int, etag: String? = nil, body: String = "")
  /// The request timed out, or the connection closed first.
  case silence
  /// The connection failed.
  case unreachable(String)

  var description: String {
    switch self {
    case .response(let status, _, _): "status \(status)"
    case .silence: "timed out"
    case .unreachable(let reason): reason
    }
  }
}

/// What a response says about interruptions.
enum MetadataOutcome: Hashable, Sendable {
  /// The machine will be interrupted.
  case notice(InterruptionNoticeSource)
  /// There is no notice yet.
  case nothing
  /// Another request must come first.
  case askMore
  /// The service gives no information.
  case trouble(MetadataError)
}

/// Why the service gives no information about interruptions.
enum MetadataError: Hashable, Sendable, CustomStringConvertible {
  case unreachable
  case silent
  case busy
  case off
  case tokenLost
  case tokenRefused
  case notUnderstood

  /// Classifies a response that does not contain the requested value.
  init(_ answer: MetadataResponse) {
    switch answer {
    case .unreachable: self = .unreachable
    case .silence: self = .silent
    case .response(403, _, _): self = .off
    case .response(let status, _, _): self = status == 429 || status >= 500 ? .busy : .notUnderstood
    }
  }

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
