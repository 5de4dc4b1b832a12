import RaftTesting
import Synchronization
import Testing

/// In-process streams with a deliberately injected bug.
private final class FaultyLines: NodeTransport {
  enum Fault {
    case none, drops, repeats, reorders, alters, takesAll, hidesEnd, readsOn, findsAnybody, breaks
  }

  private let fault: Fault
  private let listener = Mutex<FaultyListener?>(nil)

  init(_ fault: Fault) { self.fault = fault }

  func listen(at address: String) async throws -> FaultyListener {
    let new = FaultyListener()
    listener.withLock { $0 = new }
    return new
  }
  func connect(to address: String) async throws -> FaultyStream {
    let (there, back) = (Line(fault), Line(fault))
    let stream = FaultyStream(incoming: back, outgoing: there, fault: fault)
    guard address != "nobody" else {
      if fault == .findsAnybody { return stream }
      throw Broken()
    }
    listener.withLock { $0! }.calls.put(FaultyStream(incoming: there, outgoing: back, fault: fault))
    return stream
  }
}

private struct Broken: Error {}

private struct FaultyListener: NodeListener {
  let calls = Queue<FaultyStream>()

  func accept() async throws -> FaultyStream {
    guard let call = await calls.take() else { throw Broken() }
    return call
  }
  func close() async { calls.close() }
}

private struct FaultyStream: NodeStream {
  let incoming: Line
  let outgoing: Line
  let fault: FaultyLines.Fault

  func read() async throws -> [UInt8] { await incoming.pieces.take() ?? [] }
  func write(_ bytes: [UInt8]) async throws { try await outgoing.write(bytes) }
  func close() async {
    if fault != .hidesEnd { outgoing.pieces.close() }
    if fault != .readsOn { incoming.pieces.close() }
  }
}

/// One direction of a stream. The bug affects its twentieth chunk.
private final class Line: Sendable {
  let pieces: Queue<[UInt8]>
  private let fault: FaultyLines.Fault
  private let count = Atomic(0)

  init(_ fault: FaultyLines.Fault) {
    self.fault = fault
    pieces = Queue(room: fault == .takesAll ? .max : 4)
  }

  func write(_ bytes: [UInt8]) async throws {
    guard count.wrappingAdd(1, ordering: .relaxed).newValue == 20 else { return try await put(bytes) }
    switch fault {
    case .drops: break
    case .repeats:
      try await put(bytes)
      try await put(bytes)
    case .reorders: try await put(bytes.reversed())
    case .alters: try await put(bytes.map { $0 ^ 1 })
    case .breaks: throw Broken()
    default: try await put(bytes)
    }
  }

  private func put(_ bytes: [UInt8]) async throws {
    if await !pieces.putWhenThereIsRoom(bytes) { throw Broken() }
  }
}

/// A bounded FIFO queue; the producer waits for free space.
private final class Queue<Element: Sendable>: Sendable {
  private struct State {
    var elements: [Element] = []
    var isClosed = false
  }

  private let state = Mutex(State())
  private let room: Int

  init(room: Int = .max) { self.room = room }

  func put(_ element: Element) { state.withLock { $0.elements.append(element) } }
  func close() { state.withLock { $0.isClosed = true } }

  /// False when it was closed.
  func putWhenThereIsRoom(_ element: Element) async -> Bool {
    await once { state in
      if state.isClosed { return false }
      guard state.elements.count < self.room else { return nil }
      state.elements.append(element)
      return true
    }
  }

  /// Nil when it is closed and empty.
  func take() async -> Element? {
    await once { state in
      if !state.elements.isEmpty { return .some(state.elements.removeFirst()) }
      return state.isClosed ? .some(nil) : nil
    }
  }

  private func once<Result: Sendable>(_ attempt: (inout State) -> Result?) async -> Result {
    while true {
      if let result = state.withLock({ attempt(&$0) }) { return result }
      // A cancelled call is no longer awaited.
      if Task.isCancelled { close() }
      try? await Task.sleep(for: .milliseconds(1))
    }
  }
}

@Suite("User-defined transports") struct TransportTrialTests {
  @Test("Streams that keep the transport contract pass")
  func sound() async throws {
    try await TransportTrial(FaultyLines(.none), at: "here", nobodyAt: "nobody").run(seeds: 1...2)
  }

  @Test(
    "Each mistake of a transport is reported as its defect",
    arguments: [
      (FaultyLines.Fault.drops, TrialFailure.Defect.losesBytes), (.repeats, .repeatsBytes), (.reorders, .reordersBytes),
      (.alters, .altersBytes), (.takesAll, .buffersWithoutBound), (.hidesEnd, .hidesEnd), (.readsOn, .outlivesClose),
      (.findsAnybody, .findsNobody), (.breaks, .failsStream),
    ])
  private func faults(_ fault: FaultyLines.Fault, _ defect: TrialFailure.Defect) async throws {
    var trial = TransportTrial(FaultyLines(fault), at: "here", nobodyAt: "nobody")
    // Anything that blocks here blocks forever.
    trial.limit = .seconds(5)
    let failure = await #expect(throws: TrialFailure.self) { try await trial.run(seeds: 1...3) }
    #expect(failure?.defect == defect, "\(failure?.description ?? "nothing")")
  }
}
