import Raft
import RaftKeyValue
import RaftRuntime

/// Splits a report line into words.
struct ReportWords {
  private var left: Substring
  /// How far the reporting machine's clock is ahead of this one's.
  private let clockAhead: TimeSpan

  init(_ line: String, clockAhead: TimeSpan) {
    var line = line
    line.makeContiguousUTF8()
    left = line[...]
    self.clockAhead = clockAhead
  }

  /// The unread rest of the line.
  var rest: String { String(left) }

  /// The next word; nil at the line's end.
  mutating func next() -> Substring? {
    guard !left.isEmpty else { return nil }
    // Scans bytes, because splitting a long value into Characters is too slow for the driver.
    let bytes = left.utf8
    let length = left.withUTF8 { $0.firstIndex(of: UInt8(ascii: " ")) ?? $0.count }
    let end = bytes.index(bytes.startIndex, offsetBy: length)
    left = end == bytes.endIndex ? "" : Substring(bytes[bytes.index(after: end)...])
    return Substring(bytes[..<end])
  }

  mutating func number() -> UInt64? { next().flatMap { UInt64($0) } }

  mutating func instant() -> Instant? { next().flatMap { Int64($0) }.map { Instant(nanoseconds: $0) - clockAhead } }

  mutating func nodes() -> [NodeID]? {
    guard let text = next() else { return nil }
    if text == "-" { return [] }
    var nodes: [NodeID] = []
    for part in text.split(separator: ",") {
      guard let number = UInt32(part) else { return nil }
      nodes.append(NodeID(number))
    }
    return nodes
  }

  mutating func bytes() -> [UInt8]? { next().flatMap { ReportLine.bytes($0) } }
}

extension Role {
  var reportWord: String { Responder.member(self).word }

  init?(reportWord word: Substring) {
    switch word {
    case "follower": self = .follower
    case "pre-candidate": self = .preCandidate
    case "candidate": self = .candidate
    case "leader": self = .leader
    default: return nil
    }
  }
}

extension Campaign {
  var reportWord: String {
    switch self {
    case .preVote: "pre-vote"
    case .election: "election"
    case .transfer: "transfer"
    }
  }

  init?(reportWord word: Substring) {
    switch word {
    case "pre-vote": self = .preVote
    case "election": self = .election
    case "transfer": self = .transfer
    default: return nil
    }
  }
}

extension Responder {
  var reportWord: String {
    switch self {
    case .member(let role): role.reportWord
    case .secretary: "secretary"
    case .observer: "observer"
    }
  }

  init?(reportWord word: Substring) {
    switch word {
    case "secretary": self = .secretary
    case "observer": self = .observer
    default:
      guard let role = Role(reportWord: word) else { return nil }
      self = .member(role)
    }
  }
}
