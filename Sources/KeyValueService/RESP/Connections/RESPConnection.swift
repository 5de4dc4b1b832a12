import Raft
import RaftKeyValue

/// One client's connection, without I/O: from its bytes to requests, and from their ends to replies in order.
///
/// The host gives bytes, takes ``requests``, reports how each ended, and writes ``output``. Replies leave in the order
/// of the requests. Requests of one kind, reading or writing, are with the host at the same time; a read waits until
/// every write before it has ended, and a write until every read before it has: so a `GET` after a `SET` sees it, and
/// what a `GET` shows never depends on what follows it. The host must execute the writes that it has in the order in
/// which it got them, and must not execute one again that ended unknown.
package struct RESPConnection: Sendable {
  /// The connection's number, which `CLIENT ID` shows.
  package let id: UInt32
  /// The bounds.
  package let settings: ConnectionSettings
  /// What the host is to do, in this order; the host takes the requests out.
  package var requests: ContiguousArray<OutgoingRequest> = []
  /// The replies that are to be written.
  package internal(set) var output = ReplyWriter()
  /// How fresh reads are.
  package internal(set) var consistency: ReadConsistency
  /// The name that the client gave the connection.
  package internal(set) var name: [UInt8] = []

  /// The version of the protocol that the client chose.
  var version = RESPVersion.two
  /// The commands since `MULTI`; nil without it.
  var queued: QueuedCommands?
  /// The keys that must not have changed at `EXEC`.
  var watched = WatchedKeys()
  /// The keys of a `WATCH` that has not ended.
  var watching: Watching?
  /// Takes the answer to a command that is one of several, while there is one.
  var aside: ReplyWriter?
  /// What random choices of commands follow from.
  var random: RandomSource

  var parser: RequestParser
  var queue = RequestQueue()
  /// How many of the queued requests the host has or had.
  private var issued = 0
  private var reading = 0
  private var writing = 0
  private var pendingBytes = 0
  /// No further request is taken.
  var isEnding = false

  /// A connection that nothing came on yet.
  package init(id: UInt32, settings: ConnectionSettings = ConnectionSettings()) {
    self.id = id
    self.settings = settings
    consistency = settings.consistency
    random = RandomSource(seed: UInt64(id))
    parser = RequestParser(limits: settings.limits)
  }

  /// How many requests wait for their end or for earlier ones.
  package var outstandingCount: Int { queue.count }

  /// Whether the connection takes bytes; when it does not, the host keeps them and reads no more from the socket.
  package var wantsMoreInput: Bool {
    queue.count < settings.maximumOutstanding && pendingBytes < settings.maximumPendingBytes
      && output.count < settings.maximumOutputBytes && !isEnding && watching == nil
  }

  /// Whether the host is to close the connection once ``output`` is written.
  package var isFinished: Bool { isEnding && queue.count == 0 }

  /// Takes bytes, and says how many it took: fewer than there are when it stops wanting them. The host gives the rest
  /// again when ``wantsMoreInput`` is true; after the last request everything is taken and nothing is read.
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
      if parser.argumentCount > 0 { take(in: bytes) }
    }
    return offset
  }

  /// Says that the client sends nothing more: what it asked for is answered, and the connection is finished then. The host
  /// says so once it has given all that came.
  package mutating func endInput() { isEnding = true }

  private mutating func take(in bytes: UnsafeRawBufferPointer) {
    if queued != nil { return enqueue(in: bytes) }
    do throws(ReplyError) {
      switch try ClientCommand(&parser, in: bytes) {
      case .operation(let operation, let form):
        append(
          .execute(operation, readConsistency), isRead: operation.isRead, form, operation.key,
          bytes: parser.requestBytes)
      case let command: take(command)
      }
    } catch {
      if error == .webRequest { return endSilently() }
      answer { $0.error(error) }
    }
  }

  /// How fresh what is read has to be: while keys are watched, as fresh as their tokens. `EXEC` would else not notice that what
  /// the client read was older.
  private var readConsistency: ReadConsistency { watched.list.isEmpty ? consistency : .linearizable }

  private mutating func take(_ command: ClientCommand) {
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

  /// Ends the connection without a word, as Redis does when a browser calls.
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

  /// Gives the host what need not wait any more.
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

  /// Takes the end of a request. One whose end is known already, or that was never given out, is left alone.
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

  /// Says that bytes of ``output`` were written, the first ones; replies that waited for that are made.
  package mutating func written(_ count: Int) {
    output.removeFirst(count)
    writeReplies()
  }

  /// Writes a reply that depends on nothing, at once or in its turn.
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
