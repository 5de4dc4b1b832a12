import Raft
import RaftTransport
import Synchronization

/// The bytes received from a stream.
final class Reading: Sendable {
  private let state = Mutex<[UInt8]>([])

  var bytes: [UInt8] { state.withLock { $0 } }

  /// Reads until that many bytes have come, or the stream has ended.
  func read(_ stream: some NodeStream, upTo count: Int) async throws {
    while bytes.count < count {
      let more = try await stream.read()
      if more.isEmpty { return }
      state.withLock { $0 += more }
    }
  }
}

/// Writes to a stream until backpressure blocks it.
final class Flood: Sendable {
  private struct State {
    var written: [UInt8] = []
    var isOver = false
  }

  /// The most that a stream may accept without a reader: all kernel and user-space buffers together.
  private static let most = 64 << 20
  private static let piece = 64 << 10

  private let seed: UInt64
  private let state = Mutex(State())

  init(seed: UInt64) { self.seed = seed }

  /// What was written so far.
  var written: [UInt8] { state.withLock { $0.written } }

  /// Writes until it is told to stop.
  func run(over stream: some NodeStream) async throws {
    var random = RandomSource(seed: seed, stream: 0xF100D)
    while !state.withLock({ $0.isOver || $0.written.count >= Flood.most }) {
      let bytes = random.bytes(Flood.piece)
      try await stream.write(bytes)
      state.withLock { $0.written += bytes }
    }
  }

  /// Stops after the write in progress.
  func stop() { state.withLock { $0.isOver = true } }

  /// Waits until no write has completed for a second; false if the stream buffers too much.
  func isStuck() async -> Bool {
    var count = -1
    while true {
      let now = state.withLock { $0.written.count }
      if now >= Flood.most { return false }
      if now == count { return true }
      count = now
      try? await Task.sleep(for: .seconds(1))
    }
  }
}

extension RandomSource {
  /// Draws bytes.
  mutating func bytes(_ count: Int) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(count + 8)
    while bytes.count < count { withUnsafeBytes(of: next()) { bytes.append(contentsOf: $0) } }
    bytes.removeLast(bytes.count - count)
    return bytes
  }
}
