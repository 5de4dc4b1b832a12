import Raft
import RaftKeyValue

/// One Redis protocol (RESP) connection, without I/O: turns bytes into requests, and outcomes into replies in order.
///
/// The host feeds it bytes, drains ``requests``, reports each outcome, and writes ``output``. Replies are in request
/// order. Consecutive reads, or consecutive writes, are in flight concurrently. A read waits for all earlier writes,
/// and a write for all earlier reads, so a `GET` sees an earlier `SET` and never a later one. The host must execute
/// writes in the order in which it got them, and must not retry one whose outcome is unknown.
package struct RESPConnection: Sendable {
  /// The connection's number, which `CLIENT ID` shows.
  package let id: UInt32
  package let settings: ConnectionSettings
  /// The requests for the host to execute in order; the host removes them.
  package var requests: ContiguousArray<OutgoingRequest> = []
  /// The replies that are to be written.
  package internal(set) var output = ReplyWriter()
  /// The consistency level of reads.
  package internal(set) var consistency: ReadConsistency
  /// The name that the client gave the connection.
  package internal(set) var name: [UInt8] = []

  /// The version of the protocol that the client chose.
  var version = RESPVersion.two
  /// The commands since `MULTI`; nil without it.
  var queued: QueuedCommands?
  /// The keys that must not have changed at `EXEC`.
  var watched = WatchedKeys()
  /// The keys of a `WATCH` that is still in flight.
  var watching: Watching?
  /// Captures the reply to a command inside a transaction, while there is one.
  var aside: ReplyWriter?
  /// The seed for commands that make random choices.
  var random: RandomSource

  var parser: RequestParser
  var queue = RequestQueue()
  /// How many of the queued requests have been issued to the host.
  private var issued = 0
  private var reading = 0
  private var writing = 0
  private var pendingBytes = 0
  /// No further request is accepted.
  var isEnding = false

  package init(id: UInt32, settings: ConnectionSettings = ConnectionSettings()) {
    self.id = id
    self.settings = settings
    consistency = settings.consistency
    random = RandomSource(seed: UInt64(id))
    parser = RequestParser(limits: settings.limits)
  }

  /// The number of requests that are in flight or blocked by earlier ones.
  package var outstandingCount: Int { queue.count }

  /// Whether the connection accepts input. If not, the host keeps the bytes and stops reading from the socket.
  package var wantsMoreInput: Bool {
    queue.count < settings.maximumOutstanding && pendingBytes < settings.maximumPendingBytes
      && output.count < settings.maximumOutputBytes && !isEnding && watching == nil
  }

  /// Whether the host is to close the connection once ``output`` is written.
  package var isFinished: Bool { isEnding && queue.count == 0 }

  /// Consumes bytes and returns how many, which may be fewer than all under backpressure. The host passes the rest
  /// again when ``wantsMoreInput`` is true. After the last request, all input is consumed and discarded.
  package mutating func receive(_ bytes: UnsafeRawBufferPointer) -> Int {
    var offset = 0
    while offset < bytes.count {
      if isEnding { return bytes.count }
      guard wantsMoreInput else { break }
      do throws(ProtocolError) {
        guard try parser.next(in: bytes, at: &offset) else { break }
      } catch {
        isEnding = true
        answer { $0.error(error) }
        return bytes.count
      }
      if parser.argumentCount > 0 { dispatchRequest(in: bytes) }
    }
    return offset
  }

  /// Reports the end of input, once the host has passed all received bytes. Pending requests are still answered, and
  /// then the connection is finished.
  package mutating func endInput() { isEnding = true }

  private mutating func dispatchRequest(in bytes: UnsafeRawBufferPointer) {
    if queued != nil { return enqueue(in: bytes) }
    do throws(ReplyError) {
      switch try ClientCommand(&parser, in: bytes) {
      case .operation(let operation, let form):
        append(
          .execute(operation, readConsistency), isRead: operation.isRead, form, operation.key,
          bytes: parser.requestBytes)
      case let command: dispatch(command)
      }
    } catch {
      if error == .webRequest { return endSilently() }
      answer { $0.error(error) }
    }
  }

  /// The consistency of reads. While keys are watched it matches that of their tokens; otherwise `EXEC` would not
  /// notice that the client read older data.
  private var readConsistency: ReadConsistency { watched.list.isEmpty ? consistency : .linearizable }

  private mutating func dispatch(_ command: ClientCommand) {
    switch command {
    case .call(let call, let form):
      let transaction = Transaction(call, seed: random.next())
      append(
        .execute(.transaction(transaction), readConsistency), isRead: transaction.isRead, form, call.keys.first,
        bytes: parser.requestBytes)
    case .ask(let question): append(.answer(question), isRead: true, .natural, nil, bytes: parser.requestBytes)
    case .hello(let version, let name):
      self.version = version ?? self.version
      self.name = name ?? self.name
      append(.answer(.role), isRead: true, .hello, nil, bytes: parser.requestBytes)
    case .watch(let keys): watch(keys)
    default: answer(command)
    }
  }

  /// Closes the connection without a reply, as Redis does for an HTTP request.
  mutating func endSilently() { isEnding = true }

  mutating func append(
    _ action: OutgoingRequest.Action, isRead: Bool, _ form: ReplyForm, _ key: Key?, bytes: Int
  ) {
    let ticket = queue.next
    pendingBytes += bytes
    let isFree = issued == queue.count && (isRead ? writing == 0 : reading == 0)
    queue.append(
      RequestQueue.Slot(
        state: isFree ? .issued : .waiting(action), form: form, version: version, isRead: isRead, bytes: bytes, key: key
      ))
    if isFree { issue(action, isRead: isRead, as: ticket) }
  }

  private mutating func issue(_ action: OutgoingRequest.Action, isRead: Bool, as ticket: RequestID) {
    issued += 1
    if isRead { reading += 1 } else { writing += 1 }
    requests.append(OutgoingRequest(ticket: ticket, action: action))
  }

  /// Passes the requests that are no longer blocked to the host.
  private mutating func issueWaiting() {
    while issued < queue.count {
      switch queue[issued].state {
      case .waiting(let action):
        let isRead = queue[issued].isRead
        guard isRead ? writing == 0 : reading == 0 else { return }
        let ticket = RequestID(queue.first.rawValue &+ UInt32(truncatingIfNeeded: issued))
        queue[issued].state = .issued
        issue(action, isRead: isRead, as: ticket)
      case .issued, .completed, .answered: issued += 1
      }
    }
  }

  /// Records the outcome of a request. One that is already complete, or was never issued, is ignored.
  package mutating func complete(_ ticket: RequestID, _ completion: RequestOutcome) {
    if watching != nil, watching!.ticket == ticket { return end(ticket, endWatch(watching!, completion)) }
    end(ticket, completion)
  }

  @inline(__always)
  private mutating func end(_ ticket: RequestID, _ completion: RequestOutcome) {
    guard let place = queue.place(of: ticket), case .issued = queue[place].state, place < issued else { return }
    if queue[place].isRead { reading -= 1 } else { writing -= 1 }
    if place == 0, output.count < settings.maximumOutputBytes {
      output.completion(completion, queue[0], connection: id)
      removeFirst()
      writeReplies()
    } else {
      queue[place].state = .completed(completion)
    }
    if issued < queue.count { issueWaiting() }
  }

  /// Reports that the first bytes of ``output`` were written, and produces the replies that waited for space.
  package mutating func written(_ count: Int) {
    output.removeFirst(count)
    writeReplies()
  }

  /// Writes a local reply, immediately or after the pending ones.
  mutating func answer(_ write: (inout ReplyWriter) -> Void) {
    if aside != nil { return write(&aside!) }
    output.version = version
    if queue.count == 0 { return write(&output) }
    var reply = ReplyWriter()
    reply.version = version
    write(&reply)
    pendingBytes += reply.count
    if issued == queue.count { issued += 1 }
    queue.append(
      RequestQueue.Slot(
        state: .answered(reply.bytes), form: .natural, version: version, isRead: true, bytes: reply.count, key: nil))
  }

  private mutating func writeReplies() {
    while queue.count > 0, output.count < settings.maximumOutputBytes {
      switch queue[0].state {
      case .completed(let completion): output.completion(completion, queue[0], connection: id)
      case .answered(let reply): output.encoded(reply)
      case .waiting, .issued: return
      }
      removeFirst()
    }
  }

  private mutating func removeFirst() {
    pendingBytes -= queue[0].bytes
    queue.removeFirst()
    issued -= 1
  }
}
