/// A malformed frame: the offset, what was found and what was expected.
///
/// The connection must be closed, because the next frame boundary is unknown or cannot be trusted.
@usableFromInline
package struct WireError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The offset from the first byte of the frame's header.
  package var offset: Int
  package var problem: Problem

  /// The ways in which a frame can be malformed.
  @usableFromInline
  package enum Problem: Hashable, Sendable {
    /// The body ends before the field does.
    case truncated(WireField, needed: Int, present: Int)
    /// A size or count exceeds the frame limits or the field's own limit.
    case tooLarge(WireField, found: UInt64, limit: UInt64)
    /// A tag byte is unknown to this version.
    case unknownValue(WireField, found: UInt64)
    /// A size does not match its content.
    case sizeMismatch(WireField, found: UInt64, expected: UInt64)
    /// The frame has an unsupported format version.
    case otherFormat(found: UInt8, expected: UInt8)
    /// The connection does not begin with this protocol's handshake.
    case notAPeer(found: UInt64, expected: UInt64)
    /// The handshake is of another version of the protocol.
    case otherVersion(found: UInt16, expected: UInt16)
    /// A string is not valid UTF-8.
    case notText(WireField)
    /// A nested encoding of the replicated state is invalid.
    case nested(WireField, String)
  }

  package init(offset: Int, problem: Problem) {
    self.offset = offset
    self.problem = problem
  }

  @usableFromInline
  package var description: String {
    let what =
      switch problem {
      case .truncated(let field, let needed, let present):
        "\(field.rawValue) takes \(needed) bytes and only \(present) are left"
      case .tooLarge(let field, let found, let limit): "\(field.rawValue) is \(found), at most \(limit) is taken"
      case .unknownValue(let field, let found): "\(found) is not a \(field.rawValue) that this version knows"
      case .sizeMismatch(let field, let found, let expected):
        "\(field.rawValue) is \(found), but the content implies \(expected)"
      case .otherFormat(let found, let expected): "the frame has format \(found), this program reads \(expected)"
      case .notAPeer(let found, let expected):
        "the handshake begins with 0x\(String(found, radix: 16)), not with 0x\(String(expected, radix: 16))"
      case .otherVersion(let found, let expected): "the peer speaks protocol \(found), this program \(expected)"
      case .notText(let field): "\(field.rawValue) is not UTF-8"
      case .nested(let field, let error): "\(field.rawValue) cannot be read: \(error)"
      }
    return "byte \(offset) of a frame: \(what)"
  }
}

/// A field of a frame, as named in error messages.
@usableFromInline
package enum WireField: String, Hashable, Sendable {
  case body = "the size of the body"
  case kind = "kind of frame"
  case fields = "the fields of the body"
  case flag = "flag"
  case entries = "the number of entries"
  case entriesSize = "the size of the entries"
  case entry = "an entry"
  case entryKind = "kind of entry"
  case steps = "the number of steps"
  case stepKind = "kind of step"
  case transition = "transition"
  case targets = "the number of targets"
  case responses = "the number of responses"
  case paths = "the number of paths"
  case responseKind = "carried response"
  case reason = "reason"
  case configuration = "the number of the configuration's members"
  case chunk = "the size of the chunk"
  case offset = "the offset"
  case progress = "progress"
  case want = "want"
  case key = "the size of the key"
  case keys = "the number of keys"
  case values = "the number of values"
  case condition = "condition"
  case value = "the size of the value"
  case operation = "operation"
  case consistency = "consistency"
  case result = "result"
  case length = "the length"
  case outcome = "outcome"
  case role = "role"
  case groups = "the number of groups"
  case group = "the order of the groups"
  case order = "order"
  case command = "the command that moves keys"
  case answer = "answer"
  case transaction = "the transaction"
  case reply = "the reply"
  case part = "the number of a part"
  case text = "the size of a text"
  case sender = "sender"
  case refusal = "refusal"
  case action = "action"
  case peers = "the number of peers"
  case jitter = "jitter"
  case loss = "the loss"
  case members = "the number of members"
  case fleet = "the number of the fleet's nodes"
}
