import RaftService
import Synchronization

/// Unix sockets that count their streams, and that can be made to fail.
final class WatchedSockets: NodeTransport {
  /// How many bytes a stream reads before it fails; nil for no limit.
  let bytesBeforeFailure: Int?
  private let state = Mutex(State())

  struct State: Sendable {
    var opened = 0
    var closed = 0
    /// Whether all writes block.
    var isStalled = false
  }

  init(failingAfter bytes: Int? = nil) { bytesBeforeFailure = bytes }

  var counts: State { state.withLock { $0 } }
  func stall() { state.withLock { $0.isStalled = true } }
  fileprivate func noteOpened() { state.withLock { $0.opened += 1 } }
  fileprivate func noteClosed() { state.withLock { $0.closed += 1 } }

  func connect(to path: String) async throws -> WatchedStream {
    WatchedStream(try await UnixSockets().connect(to: path), self)
  }
  func listen(at path: String) async throws -> WatchedListener {
    WatchedListener(base: try await UnixSockets().listen(at: path), watcher: self)
  }
}

struct WatchedListener: NodeListener {
  let base: UnixListener
  let watcher: WatchedSockets

  func accept() async throws -> WatchedStream { WatchedStream(try await base.accept(), watcher) }
  func close() async { await base.close() }
}

final class WatchedStream: NodeStream {
  private let base: UnixSocket
  private let watcher: WatchedSockets
  private let read = Atomic(0)
  private let isClosed = Atomic(false)

  init(_ base: UnixSocket, _ watcher: WatchedSockets) {
    (self.base, self.watcher) = (base, watcher)
    watcher.noteOpened()
  }

  func read() async throws -> [UInt8] {
    let bytes = try await base.read()
    let count = read.wrappingAdd(bytes.count, ordering: .relaxed).newValue
    if let limit = watcher.bytesBeforeFailure, count > limit { throw Failure() }
    return bytes
  }
  func write(_ bytes: [UInt8]) async throws {
    // Cancelling the task does not unblock the write. Only closing the stream does.
    while watcher.counts.isStalled, !isClosed.load(ordering: .relaxed) { await Task.yield() }
    try await base.write(bytes)
  }
  func close() async {
    // The transport contract promises that a stream is closed only once.
    precondition(!isClosed.exchange(true, ordering: .relaxed))
    await base.close()
    watcher.noteClosed()
  }

  struct Failure: Error {}
}
