import Glibc
import NIOCore
import NIOPosix
import Raft
import RaftNodeConfig
import RaftReplica
import RaftSystem

/// Keeps a node's event loop from sleeping while a ``PollingWindow`` is open.
///
/// The loop repeatedly sends itself a byte over a socket pair, so it keeps polling all its sockets, timers and tasks as
/// usual. A task that reschedules itself would starve the sockets. Confined to the loop.
final class BusyPoller: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = ByteBuffer

  private unowned let host: NodeHost
  private var window: PollingWindow
  /// The channel that receives the byte, and the socket that it is written to; nil unless both are open.
  private var ends: (channel: any Channel, socket: CInt)?
  private var isByteInFlight = false

  /// Gives the host a poller, if its configuration asks for one.
  static func start(for host: NodeHost) -> EventLoopFuture<Void> {
    guard host.configuration.group.busyPoll > .zero else { return host.loop.makeSucceededVoidFuture() }
    let poller = BusyPoller(host)
    return host.loop.makeCompletedFuture { try SocketPair() }.flatMap { pair in
      ClientBootstrap(group: host.loop)
        .channelInitializer { $0.pipeline.addHandler(poller) }
        .withConnectedSocket(pair.first)
        .always { if case .failure = $0 { Glibc.close(pair.second) } }
        .map { channel in
          poller.ends = (channel, pair.second)
          host.turns.busyPoller = poller
        }
    }
  }

  private init(_ host: NodeHost) {
    self.host = host
    window = PollingWindow(length: host.configuration.group.busyPoll)
  }

  func recordTurn(from began: Instant, to now: Instant, operations: Int) {
    window.recordTurn(from: began, to: now, operations: operations, isBlockedOnIO: host.replica.isBlockedOnIO)
    if !isByteInFlight { poll(at: now) }
  }

  func stop() {
    guard let (channel, socket) = ends.take() else { return }
    channel.close(promise: nil)
    Glibc.close(socket)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    // Deferred until the loop has handled its other ready events.
    host.loop.execute {
      self.isByteInFlight = false
      self.poll(at: MonotonicClock.now)
    }
  }

  private func poll(at now: Instant) {
    guard let socket = ends?.socket, window.isOpen(at: now), !host.turns.isScheduled else { return }
    // The process that this one waits for may need this CPU core.
    sched_yield()
    window.recordYield(from: now, to: MonotonicClock.now)
    host.metrics.polls += 1
    var byte: UInt8 = 0
    isByteInFlight = Glibc.send(socket, &byte, 1, Int32(MSG_NOSIGNAL)) == 1
  }
}
