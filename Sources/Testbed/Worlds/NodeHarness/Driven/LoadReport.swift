import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftRuntime
import RaftWire
import RaftWorkload

/// A load process's reports to its driver, one line of text each.
///
/// Requests and replies are encoded as their wire frames, in hexadecimal digits.
package enum LoadReport: Sendable, Hashable {
  /// The process is running and waits for the start command.
  case up
  /// The process failed to start.
  case failed(String)
  /// What its adapter did wrong.
  case adapterFailed(String)
  /// This many of the initial keys exist.
  case filled(Int)
  /// A command ended.
  case command(CommandRecord)
  /// An operation ended.
  case operation(OperationRecord)
  /// The traffic to and from each node so far; sent on request, and once more before the end.
  case traffic([NodeSample.Link])
  /// Everything that completed before this time, on the machine's clock, has been reported.
  case told(through: Instant)
  /// It was blocked for this long because the driver did not read its reports.
  case stalled(TimeSpan)
  /// All operations have ended.
  case done

  /// Appends the report as a line.
  func write(to line: inout ReportLine) {
    switch self {
    case .up: line.word("up")
    case .done: line.word("done")
    case .failed(let reason):
      line.word("failed")
      line.sentence(reason)
    case .adapterFailed(let fault):
      line.word("adapter-failed")
      line.sentence(fault)
    case .traffic(let links):
      line.word("traffic")
      for link in links { link.write(to: &line) }
    case .told(let moment):
      line.word("told")
      line.number(moment.nanoseconds)
    case .stalled(let span):
      line.word("stalled")
      line.number(span.nanoseconds)
    case .filled(let count):
      line.word("filled")
      line.number(count)
    case .command(let command):
      line.word("command")
      command.write(to: &line)
    case .operation(let record):
      line.word("operation")
      record.write(to: &line)
    }
    line.end()
  }

  /// Parses a line; nil if it is not a report. Its times are converted to this machine's clock by subtracting the
  /// reporter's offset.
  package init?(line: String, clockAhead: TimeSpan = .zero) {
    var words = ReportWords(line, clockAhead: clockAhead)
    switch words.next() {
    case "up": self = .up
    case "done": self = .done
    case "failed": self = .failed(words.rest)
    case "adapter-failed": self = .adapterFailed(words.rest)
    case "traffic":
      guard let links = NodeSample.Link.all(&words) else { return nil }
      self = .traffic(links)
    case "told":
      guard let moment = words.instant() else { return nil }
      self = .told(through: moment)
    case "stalled":
      guard let span = words.number() else { return nil }
      self = .stalled(.nanoseconds(Int64(clamping: span)))
    case "filled":
      guard let count = words.number() else { return nil }
      self = .filled(Int(clamping: count))
    case "command":
      guard let command = CommandRecord(&words) else { return nil }
      self = .command(command)
    case "operation":
      guard let record = OperationRecord(&words) else { return nil }
      self = .operation(record)
    default: return nil
    }
  }
}

extension CommandRecord {
  fileprivate func write(to line: inout ReportLine) {
    line.number(site.rawValue)
    for instant in [started, ended] { line.number(instant.nanoseconds) }
    line.number(attempts)
    line.text(server.map { "\($0.rawValue)" } ?? "-")
    line.text(role?.reportWord ?? "-")
    line.hexadecimal(
      FrameEncoder.bytes(
        of: .clientRequest(
          ClientRequest(client: client, sequence: sequence, operation: operation, consistency: consistency)),
        group: .first))
    switch outcome {
    case .failed: line.word("failed")
    case .unknown: line.word("unknown")
    case .ok(let result):
      line.hexadecimal(
        FrameEncoder.bytes(
          of: .clientReply(
            ClientReply(client: client, sequence: sequence, outcome: .done(result), role: role ?? .follower)),
          group: .first))
    }
  }

  fileprivate init?(_ words: inout ReportWords) {
    guard let site = words.number(), let started = words.instant(), let ended = words.instant(),
      let attempts = words.number(), let server = words.next(), let role = words.next(),
      case .clientRequest(let request)? = words.bytes().flatMap(DrivenFrame.decode), let ending = words.next()
    else { return nil }
    let outcome: Outcome
    switch ending {
    case "failed": outcome = .failed
    case "unknown": outcome = .unknown
    default:
      guard case .clientReply(let reply)? = ReportLine.bytes(ending).flatMap(DrivenFrame.decode),
        case .done(let result) = reply.outcome
      else { return nil }
      outcome = .ok(result)
    }
    self.init(
      client: request.client, sequence: request.sequence, site: SiteID(UInt16(clamping: site)),
      operation: request.operation, consistency: request.consistency, started: started, ended: ended,
      server: UInt32(server).map { NodeID($0) }, role: Responder(reportWord: role), attempts: Int(clamping: attempts),
      outcome: outcome)
  }
}

extension OperationRecord {
  fileprivate func write(to line: inout ReportLine) {
    line.text(kind.rawValue)
    line.number(client.rawValue)
    line.number(sequence.rawValue)
    line.number(site.rawValue)
    line.hexadecimal(key.bytes)
    line.text(consistency.rawValue)
    for instant in [intended, started, ended] { line.number(instant.nanoseconds) }
    line.text(server.map { "\($0.rawValue)" } ?? "-")
    line.text(role?.reportWord ?? "-")
    line.number(attempts)
    switch outcome {
    case .ok: line.word("ok")
    case .failed: line.word("failed")
    case .unknown: line.word("unknown")
    }
  }

  fileprivate init?(_ words: inout ReportWords) {
    guard let kind = words.next().flatMap({ OperationKind(rawValue: String($0)) }), let client = words.number(),
      let sequence = words.number(), let site = words.number(), let key = words.bytes(),
      let consistency = words.next().flatMap({ ReadConsistency(rawValue: String($0)) }),
      let intended = words.instant(), let started = words.instant(), let ended = words.instant(),
      let server = words.next(), let role = words.next(), let attempts = words.number(), let ending = words.next()
    else { return nil }
    let outcome: Outcome
    switch ending {
    case "ok": outcome = .ok
    case "failed": outcome = .failed
    case "unknown": outcome = .unknown
    default: return nil
    }
    self.init(
      client: ClientID(client), sequence: SequenceNumber(sequence), site: SiteID(UInt16(clamping: site)), kind: kind,
      key: Key(key), consistency: consistency, intended: intended, started: started, ended: ended,
      server: UInt32(server).map { NodeID($0) }, role: Responder(reportWord: role), attempts: Int(clamping: attempts),
      outcome: outcome)
  }
}

/// Wire protocol frames outside a connection.
package enum DrivenFrame {
  /// Decodes the bytes; nil unless they are exactly one frame.
  package static func decode(_ bytes: [UInt8]) -> Frame? {
    var splitter = FrameSplitter(limits: FrameLimits())
    return bytes.withUnsafeBytes { chunk in
      var cursor = 0
      guard let raw = try? splitter.next(in: chunk, from: &cursor), cursor == chunk.count else { return nil }
      return try? FrameDecoder().frame(raw)
    }
  }
}
