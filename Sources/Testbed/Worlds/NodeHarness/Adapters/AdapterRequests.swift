import Raft
import RaftBase
import RaftKeyValue

/// Translates between a site's clients and their adapter, and keeps the requests in flight. Sans-I/O.
struct AdapterRequests {
  private struct Pending {
    var request: ClientRequest
    var server: NodeID
    var sent: Instant
  }

  private enum Outcome { case ok, rejected, unknown }

  /// As the driver last reported it.
  var leader: NodeID? {
    get { retries.leader }
    set { retries.leader = newValue }
  }
  /// Set when a retry is held back that the leader might have served.
  var hasDelayedRetry = false
  private var retries = RetryLimiter()
  private let timeout: TimeSpan
  private var pending: [Int: Pending] = [:]
  /// The IDs from the oldest request in flight on. Pings have the ID zero.
  private var open = 1..<1

  init(timeout: TimeSpan) { self.timeout = timeout }

  /// The reply to a retry that is held back; nil if the request may be sent.
  mutating func rejection(of request: ClientRequest, to server: NodeID, now: Instant) -> ClientReply? {
    if retries.admits(request, to: server, at: now) { return nil }
    if server == leader { hasDelayedRetry = true }
    return reply(server == leader ? .busy : .redirect(to: leader), to: request, from: server)
  }

  mutating func line(for request: ClientRequest, to server: NodeID, at host: String, now: Instant) -> String {
    let (id, timeout) = (open.upperBound, timeout)
    open = open.lowerBound..<id + 1
    pending[id] = Pending(request: request, server: server, sent: now)
    func text(_ key: Key) -> String { String(decoding: key.bytes, as: UTF8.self) }
    func line(_ type: String, _ key: Key?, _ body: (inout JSONWriter) -> Void = { _ in }) -> String {
      AdapterMessage.line(type, id: id) { json in
        json.string("host", host)
        json.integer("timeout_ms", timeout.nanoseconds / 1_000_000)
        if let key { json.string("key", text(key)) }
        if request.operation.isRead { json.string("consistency", request.consistency.rawValue) }
        body(&json)
      }
    }
    switch request.operation {
    case .get(let key): return line("get", key)
    case .put(let key, let value): return line("put", key) { $0.base64("value", value) }
    case .delete(let key): return line("delete", key)
    case .compareAndSwap(let key, let expected, let new):
      return line("compare-and-swap", key) { json in
        json.base64("expected", expected)
        json.base64("value", new)
      }
    case .getMany(let keys): return line("scan", nil) { $0.array("keys", keys.elements) { $0.string(nil, text($1)) } }
    default: preconditionFailure("the workload was not checked against the adapter's features")
    }
  }

  mutating func reply(to id: Int, in message: AdapterMessage) throws(AdapterFault) -> (ClientReply, NodeID) {
    guard let asked = pending.removeValue(forKey: id) else {
      throw AdapterFault("replied to request \(id), which is not in flight")
    }
    open = open.drop { pending[$0] == nil }
    let outcome: ClientReply.Outcome =
      switch try message.required("outcome", .choice(["ok": Outcome.ok, "rejected": .rejected, "unknown": .unknown])) {
      case .ok: .done(try Self.result(of: asked.request.operation, in: message))
      case .rejected: .redirect(to: leader)
      case .unknown: .unknown(leader: leader)
      }
    if case .done = outcome { retries.recordSuccess(of: asked.request.client, at: asked.server) }
    return (reply(outcome, to: asked.request, from: asked.server), asked.server)
  }

  private func reply(_ outcome: ClientReply.Outcome, to request: ClientRequest, from server: NodeID) -> ClientReply {
    ClientReply(
      client: request.client, sequence: request.sequence, outcome: outcome, role: server == leader ? .leader : .follower
    )
  }

  /// Throws if the adapter has dropped a request, which would otherwise count against the system.
  func checkDeadlines(at now: Instant) throws(AdapterFault) {
    guard let oldest = pending[open.lowerBound], now - oldest.sent > timeout + AdapterFault.patience else { return }
    throw AdapterFault("did not reply to request \(open.lowerBound) by its timeout_ms")
  }

  private static func result(of operation: Operation, in message: AdapterMessage) throws(AdapterFault)
    -> OperationResult
  {
    switch operation {
    case .get: return .value(try message.required("value", .bytes))
    case .delete: return .deleted(existed: try message.required("existed", .flag))
    case .compareAndSwap:
      let isSwapped = try message.required("swapped", .flag)
      return .swapped(isSwapped, found: isSwapped ? nil : try message.required("value", .bytes))
    case .getMany(let keys):
      let values = try message.required("values", .list(of: .bytes))
      guard values.count == keys.count else { throw AdapterFault("read \(values.count) values for \(keys.count) keys") }
      return .values(values)
    default: return .stored
    }
  }
}
