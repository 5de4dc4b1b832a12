import NIOCore
import Raft
import RaftNodeConfig
import RaftRuntime
import RaftWire

extension Administrator {
  /// The timeout for each part of a member's state. The member may be encoding its own snapshot first.
  private static let timeoutForParts = TimeAmount.seconds(60)

  /// Copies a member's state, which reflects all operations that completed before the call, and passes its parts to
  /// `take` in order. Returns the last log entry that the state includes.
  ///
  /// Throws ``AdministrationError`` if there is no response, ``AdminRejection`` if the node rejects the request, and
  /// whatever `take` throws.
  package func copyState(
    of address: NetworkAddress, _ take: @escaping @Sendable (StatePart) throws -> Void
  ) async throws -> LogPosition {
    let loop = group.next()
    return try await loop.flatSubmit { StateReceiver(self, address, loop, take).begin() }.get()
  }

  /// Receives the parts of a state over one connection; confined to its event loop.
  private final class StateReceiver: @unchecked Sendable {
    private let administrator: Administrator
    private let address: NetworkAddress
    private let loop: any EventLoop
    private let take: @Sendable (StatePart) throws -> Void
    private let promise: EventLoopPromise<LogPosition>
    private var connection: OutgoingConnection?
    private var timeout: Scheduled<Void>?
    private var received: UInt64 = 0

    init(
      _ administrator: Administrator, _ address: NetworkAddress, _ loop: any EventLoop,
      _ take: @escaping @Sendable (StatePart) throws -> Void
    ) {
      self.administrator = administrator
      self.address = address
      self.loop = loop
      self.take = take
      promise = loop.makePromise(of: LogPosition.self)
    }

    func begin() -> EventLoopFuture<LogPosition> {
      let hello = Hello(cluster: administrator.cluster, receiver: nil, sender: .administrator, groupCount: 1)
      connection = OutgoingConnection.open(
        to: address, hello, security: administrator.security, on: loop,
        OutgoingConnection.Callbacks(
          ready: { self.askForNext() },
          frame: { frame, _ in
            if case .adminReply(let reply) = frame { self.receive(reply.answer) }
          },
          closed: { reason in
            self.fail(reason ?? "the connection was closed")
          }))
      return promise.futureResult.always { _ in
        self.timeout?.cancel()
        self.connection?.close()
        self.connection = nil
      }
    }

    private func askForNext() {
      var frame = ByteBufferAllocator().buffer(capacity: 64)
      frame.writeFrame(.adminRequest(AdminRequest(id: received, order: .copyState(offset: received))))
      connection?.send(frame)
      timeout?.cancel()
      timeout = loop.scheduleTask(in: Administrator.timeoutForParts) {
        self.fail("no response within \(Administrator.timeoutForParts.nanoseconds / 1_000_000_000) s")
      }
    }

    private func receive(_ answer: AdminResponse) {
      switch answer {
      case .state(let part) where part.offset == received:
        guard !part.bytes.isEmpty else { return promise.succeed(part.last) }
        received += UInt64(part.bytes.count)
        // The member encodes the next part while this one is written.
        askForNext()
        do { try take(part) } catch { promise.fail(error) }
      case .refused(let refusal): promise.fail(refusal)
      case .state, .done, .status, .proposed: fail("unexpected reply")
      }
    }

    private func fail(_ reason: String) {
      promise.fail(AdministrationError(address: address, reason: reason))
    }
  }
}
