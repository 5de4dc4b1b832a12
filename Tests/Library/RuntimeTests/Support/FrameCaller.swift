import NIOCore
import NIOPosix
import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire
import Synchronization

@testable import RaftKeyValueNode
@testable import RaftRuntime

/// A peer that exchanges frames over a connection: a client, or a node simulated by the test.
final class FrameCaller: Sendable {
  private struct State {
    var isReady = false
    var end: String?
    var frames: [Frame] = []
  }

  private let state = Mutex(State())
  private let loop: any EventLoop
  private let connection = Mutex<OutgoingConnection?>(nil)

  /// Connects to a node. With `answersPings`, it responds to pings and so appears alive.
  init(_ address: NetworkAddress, _ hello: Hello, answersPings: Bool = false) async throws {
    loop = MultiThreadedEventLoopGroup.singleton.next()
    try await loop.submit {
      let callbacks = OutgoingConnection.Callbacks(
        ready: { self.state.withLock { $0.isReady = true } },
        frame: { frame, _ in
          if case .ping(let ping) = frame {
            if answersPings { self.write(.pong(Pong(pingSentAt: ping.sentAt, sentAt: ping.sentAt))) }
          } else {
            self.state.withLock { $0.frames.append(frame) }
          }
        },
        closed: { reason in self.state.withLock { $0.end = reason ?? "closed" } })
      let opened = OutgoingConnection.open(to: address, hello, security: nil, on: self.loop, callbacks)
      self.connection.withLock { $0 = opened }
    }.get()
  }

  private func write(_ frame: Frame) {
    var bytes = ByteBufferAllocator().buffer(capacity: 256)
    bytes.write(frame)
    connection.withLock { $0 }?.send(bytes)
  }

  func send(_ frame: Frame) async throws { try await loop.submit { self.write(frame) }.get() }

  func close() async throws { try await loop.submit { self.connection.withLock { $0 }?.close() }.get() }

  /// Whether the handshake was accepted.
  var isReady: Bool { state.withLock { $0.isReady } }

  /// Why the connection closed; nil while it is open.
  var end: String? { state.withLock { $0.end } }

  /// Waits for the next client reply.
  func reply() async throws -> ClientReply {
    var found: ClientReply?
    try await eventually("no reply") {
      found = self.state.withLock { state in
        guard !state.frames.isEmpty, case .clientReply(let reply) = state.frames.removeFirst() else { return nil }
        return reply
      }
      return found != nil
    }
    return found!
  }
}
