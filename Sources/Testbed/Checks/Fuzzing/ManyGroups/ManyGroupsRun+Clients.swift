import Raft
import RaftKeyValue
import RaftVerification
import RaftWorkload

/// Models the library's clients: a program calls its local node, which forwards to the leader, and retries on that
/// node.
extension ManyGroupsRun {
  /// One operation and its retries.
  final class Call {
    let request: ClientRequest
    let group: GroupID
    let node: NodeID
    let invoked: Instant
    var attempts = 0
    var outcome: CommandRecord.Outcome?

    init(_ request: ClientRequest, in group: GroupID, at node: NodeID, invoked: Instant) {
      self.request = request
      self.group = group
      self.node = node
      self.invoked = invoked
    }
  }

  /// What a call does.
  enum CallKind {
    case write, read, localRead
  }

  /// After this time the outcome of a call is unknown.
  static let callTimeout = TimeSpan.seconds(4)

  @discardableResult
  func call(_ kind: CallKind, in group: GroupID, at node: NodeID) -> Call {
    let key = Key("\(group)-\(random.next(below: 3))")
    let padding = repeatElement(UInt8(ascii: "."), count: Int(random.next(below: UInt64(plan.longestValue + 1))))
    let request = ClientRequest(
      client: ClientID(UInt64(calls.count + 1)), sequence: SequenceNumber(1),
      operation: kind == .write ? .put(key, Array("\(calls.count)".utf8) + padding) : .get(key),
      consistency: kind == .localRead ? .local : .linearizable)
    let call = Call(request, in: group, at: node, invoked: now)
    calls.append(call)
    attempt(call)
    schedule(at: now + Self.callTimeout) { self.finish(call, .unknown) }
    return call
  }

  private func attempt(_ call: Call) {
    call.attempts += 1
    retry(call, after: .seconds(1))
    guard let process = nodes[call.node.slot].process else { return }
    let address = ClientAddress(UInt64(call.node.rawValue))
    schedule(at: now, on: process) { [self] in
      guard let leader = process.host.forwardingTarget(of: call.request, in: call.group) else {
        process.host.receive(call.request, in: call.group, from: address, at: now)
        return scheduleTurn(process)
      }
      coverage.count(.requestsForwarded)
      sendFrame(from: process, to: leader) {
        $0.host.receive(call.request, in: call.group, from: address, at: self.now)
      }
    }
  }

  private func retry(_ call: Call, after delay: TimeSpan) {
    let attempts = call.attempts
    schedule(at: now + delay) {
      if call.outcome == nil, call.attempts == attempts { self.attempt(call) }
    }
  }

  func receive(_ reply: ClientReply) {
    let call = calls[Int(reply.client.rawValue) - 1]
    if case .done(let result) = reply.outcome {
      finish(call, .ok(result))
    } else {
      retry(call, after: .milliseconds(200))
    }
  }

  func finish(_ call: Call, _ outcome: CommandRecord.Outcome) {
    guard call.outcome == nil else { return }
    call.outcome = outcome
    let request = call.request
    history.append(
      request.operation, client: request.client, sequence: request.sequence, consistency: request.consistency,
      invoked: call.invoked, returned: now, outcome: outcome)
    let isRead = request.operation.isRead
    record(
      "\(isRead ? "\(request.consistency) read" : "write") of \(request.operation.key) by client \(request.client.rawValue) "
        + "at \(call.node) \(outcome == .unknown ? "times out" : "succeeds")", in: call.group)
    if call.attempts > 1 { coverage.count(.operationsRetried) }
    guard case .ok = outcome else { return coverage.count(.operationsUnknown) }
    coverage.count(isRead ? .readsAnswered : .writesAnswered)
    if !isRead { audit.acknowledged(client: request.client, sequence: request.sequence) }
  }
}
