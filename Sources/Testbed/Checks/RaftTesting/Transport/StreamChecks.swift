import Raft
import RaftTransport

/// The checks of a transport for one seed.
struct StreamChecks<Transport: NodeTransport>: Sendable {
  typealias Listener = Transport.Listener
  typealias Stream = Listener.Stream

  let transport: Transport
  let address: String
  let seed: UInt64
  /// The timeout for calls that must complete.
  let limit: Duration

  /// Two ends of a stream.
  private struct Ends: Sendable {
    var opener: Stream
    var accepter: Stream

    func close() async {
      await opener.close()
      await accepter.close()
    }
  }

  func run(nobodyAt emptyAddress: String) async throws(StreamDefect) {
    try await check("a node stops listening, and listens again") { () async throws(StreamDefect) in
      try await stopListening()
    }
    let listener = try await listen()
    try await check("one end sends and closes") { () async throws(StreamDefect) in
      let (there, back) = (try await connect(to: listener), try await connect(to: listener))
      try await send(from: there.opener, to: there.accepter)
      try await send(from: back.accepter, to: back.opener)
    }
    try await check("both ends send at the same time") { () async throws(StreamDefect) in
      let ends = try await connect(to: listener)
      try await exchange(between: ends, 0)
      await ends.close()
    }
    try await check("the other end does not read for a while") { () async throws(StreamDefect) in
      try await readLate(over: try await connect(to: listener))
    }
    try await check("an end closes while it reads and writes") { () async throws(StreamDefect) in
      try await closeAmidCalls(try await connect(to: listener))
    }
    try await check("20 streams at once") { () async throws(StreamDefect) in try await useMany(listener) }
    try await check("nobody listens") { () async throws(StreamDefect) in try await connectToNobody(emptyAddress) }
    await listener.close()
  }

  private func check(
    _ name: String, _ body: () async throws(StreamDefect) -> Void
  ) async throws(StreamDefect) {
    do throws(StreamDefect) {
      try await body()
    } catch {
      var error = error
      error.check = name
      throw error
    }
  }

  // MARK: Listening and connecting

  private func listen() async throws(StreamDefect) -> Listener {
    try await result("listen(at:)") { try await transport.listen(at: address) }
  }

  private func stopListening() async throws(StreamDefect) {
    let listener = try await listen()
    let accepting = Task { try await listener.accept() }
    // The call may start waiting before or after the listener is closed; it must return in both cases.
    await Task.yield()
    await listener.close()
    try await end(of: accepting, "accept()")
  }

  /// Opens a stream and writes its number to it: some transports announce a stream to the peer only with its first
  /// bytes.
  private func connect(to listener: Listener) async throws(StreamDefect) -> Ends {
    async let accepted = CallEnd.of({ try await accept(from: listener) }, within: limit)
    let opener = try await open(0)
    let (accepter, _) = try StreamChecks.result("accept()", await accepted)
    return Ends(opener: opener, accepter: accepter)
  }

  private func open(_ number: UInt8) async throws(StreamDefect) -> Stream {
    try await result("connect(to:)") {
      let stream = try await transport.connect(to: address)
      try await stream.write([number])
      return stream
    }
  }

  private func accept(from listener: Listener) async throws -> (stream: Stream, number: [UInt8]) {
    let stream = try await listener.accept()
    return (stream, try await stream.read())
  }

  private func useMany(_ listener: Listener) async throws(StreamDefect) {
    let count: UInt8 = 20
    var openers: [Stream] = []
    var accepters: [UInt8: Stream] = [:]
    for number in 0..<count { openers.append(try await open(number)) }
    for _ in 0..<count {
      let (stream, number) = try await result("accept()") { try await accept(from: listener) }
      guard number.count == 1, number[0] < count, accepters.updateValue(stream, forKey: number[0]) == nil else {
        throw StreamDefect(.altersBytes, expected: "the one byte that was sent over each stream", found: "\(number)")
      }
    }
    let defect = await withTaskGroup(of: StreamDefect?.self) { tasks in
      for (number, opener) in openers.enumerated() {
        let ends = Ends(opener: opener, accepter: accepters[UInt8(number)]!)
        tasks.addTask {
          do throws(StreamDefect) {
            try await exchange(between: ends, UInt64(number) + 1)
            await ends.close()
            return nil
          } catch {
            return error
          }
        }
      }
      return await tasks.reduce(nil) { $0 ?? $1 }
    }
    if let defect { throw defect }
  }

  private func connectToNobody(_ emptyAddress: String) async throws(StreamDefect) {
    // A proxy accepts the connection even without a backend, and then closes it.
    let end = await CallEnd.of(
      {
        let stream = try await transport.connect(to: emptyAddress)
        try await stream.write([0])
        let answer = try await stream.read()
        await stream.close()
        return answer
      }, within: limit)
    switch end {
    case .threw, .returned([]): return
    case .returned: throw StreamDefect(.findsNobody, expected: "nobody at \(emptyAddress)", found: "an answer")
    case .late: throw StreamDefect(.findsNobody, expected: "an error within \(limit)", found: "a call that goes on")
    }
  }

  // MARK: Sending

  /// The data to send: a few large chunks among many small ones.
  private func pieces(_ stream: UInt64) -> [[UInt8]] {
    var random = RandomSource(seed: seed, stream: stream)
    return (0..<100).map { _ in
      let length = random.next(below: 10) == 0 ? random.next(below: 64 << 10) : random.next(below: 100)
      return random.bytes(Int(length) + 1)
    }
  }

  /// Sends over a stream, closes it, and reads all of it at the other end.
  private func send(from sender: Stream, to reader: Stream) async throws(StreamDefect) {
    let pieces = pieces(0)
    async let sent = CallEnd.of(
      {
        // Always close, so that the reader sees end of stream.
        do {
          for piece in pieces { try await sender.write(piece) }
        } catch {
          await sender.close()
          throw error
        }
        await sender.close()
      }, within: limit)
    let defect = await defect(of: reader, sending: pieces.flatMap(\.self))
    try StreamChecks.result("write(_:)", await sent)
    if let defect { throw defect }
    await reader.close()
  }

  /// Reads until the peer closes the stream, and compares the bytes with those sent.
  private func defect(of reader: Stream, sending sent: [UInt8]) async -> StreamDefect? {
    let reading = Reading()
    let end = await CallEnd.of({ try await reading.read(reader, upTo: .max) }, within: limit)
    let arrived = reading.bytes
    if arrived == sent, case .late = end {
      return StreamDefect(.hidesEnd, expected: StreamChecks.noticesEnd, found: "it waits")
    }
    if arrived != sent, case .threw(let reason) = end {
      return StreamDefect(.failsStream, expected: "\(sent.count) bytes", found: "after \(arrived.count): \(reason)")
    }
    return StreamDefect(sent: sent, arrived: arrived)
  }

  private static var noticesEnd: String { "read() returns nothing once the other end has closed" }

  /// Sends data in both directions.
  private func exchange(between ends: Ends, _ stream: UInt64) async throws(StreamDefect) {
    let (there, back) = (pieces(2 * stream), pieces(2 * stream + 1))
    async let sentThere = CallEnd.of({ for piece in there { try await ends.opener.write(piece) } }, within: limit)
    async let sentBack = CallEnd.of({ for piece in back { try await ends.accepter.write(piece) } }, within: limit)
    async let defectThere = defect(of: ends.accepter, expecting: there.flatMap(\.self))
    async let defectBack = defect(of: ends.opener, expecting: back.flatMap(\.self))
    let (defects, sent) = (await [defectThere, defectBack], await [sentThere, sentBack])
    for case .threw(let reason) in sent {
      throw StreamDefect(.failsStream, expected: "write(_:) succeeds", found: reason)
    }
    for case let defect? in defects { throw defect }
    for end in sent { try StreamChecks.result("write(_:)", end) }
  }

  /// Reads as many bytes as were sent from a stream that stays open, and compares them.
  private func defect(of reader: Stream, expecting sent: [UInt8]) async -> StreamDefect? {
    let reading = Reading()
    let end = await CallEnd.of({ try await reading.read(reader, upTo: sent.count) }, within: limit)
    if case .threw(let reason) = end {
      return StreamDefect(.failsStream, expected: "\(sent.count) bytes", found: reason)
    }
    return StreamDefect(sent: sent, arrived: reading.bytes)
  }

  // MARK: Slow readers and ends

  private func readLate(over ends: Ends) async throws(StreamDefect) {
    let flood = Flood(seed: seed)
    let writing = Task { try await flood.run(over: ends.opener) }
    try await waitUntilStuck(flood)
    flood.stop()
    // The blocked write continues as soon as the other end reads.
    async let closed: Void = {
      _ = await writing.result
      await ends.opener.close()
    }()
    let reading = Reading()
    let end = await CallEnd.of({ try await reading.read(ends.accepter, upTo: .max) }, within: limit)
    if case .late = end, reading.bytes.count < flood.written.count {
      throw StreamDefect(
        .losesBytes, expected: "\(flood.written.count) bytes, once they are read", found: "\(reading.bytes.count)")
    }
    if let defect = StreamDefect(sent: flood.written, arrived: reading.bytes) { throw defect }
    await closed
    await ends.accepter.close()
  }

  private func waitUntilStuck(_ flood: Flood) async throws(StreamDefect) {
    guard await flood.isStuck() else {
      flood.stop()
      throw StreamDefect(
        .buffersWithoutBound, expected: "write(_:) waits while nobody reads",
        found: "\(flood.written.count >> 20) MiB were taken")
    }
  }

  private func closeAmidCalls(_ ends: Ends) async throws(StreamDefect) {
    let flood = Flood(seed: seed)
    let writing = Task { try await flood.run(over: ends.opener) }
    let reading = Task { _ = try await ends.opener.read() }
    try await waitUntilStuck(flood)
    flood.stop()
    await ends.opener.close()
    try await end(of: writing, "write(_:)")
    try await end(of: reading, "read()")
    let rest = Reading()
    if case .late = await CallEnd.of({ try await rest.read(ends.accepter, upTo: .max) }, within: limit) {
      throw StreamDefect(.hidesEnd, expected: StreamChecks.noticesEnd, found: "it waits")
    }
    await ends.accepter.close()
  }

  // MARK: Calls

  /// Waits until a call on a locally closed stream returns or throws.
  private func end<Result: Sendable>(of call: Task<Result, any Error>, _ name: String) async throws(StreamDefect) {
    if case .late = await CallEnd.of({ try await call.value }, within: limit) {
      throw StreamDefect(.outlivesClose, expected: "\(name) ends with close()", found: "it waits")
    }
  }

  private func result<Result: Sendable>(
    _ name: String, _ call: @escaping @Sendable () async throws -> Result
  ) async throws(StreamDefect) -> Result {
    try StreamChecks.result(name, await CallEnd.of(call, within: limit))
  }

  @discardableResult
  private static func result<Result>(_ name: String, _ end: CallEnd<Result>) throws(StreamDefect) -> Result {
    switch end {
    case .returned(let result): return result
    case .threw(let reason): throw StreamDefect(.failsStream, expected: "\(name) succeeds", found: reason)
    case .late: throw StreamDefect(.failsStream, expected: "\(name) ends", found: "it waits")
    }
  }
}
