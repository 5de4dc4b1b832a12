import NIOCore
import Raft
import RaftNodeConfig
import RaftSystem

/// Polls a spot instance's metadata service for an interruption notice.
///
/// ``MetadataSession`` decides what to request, and when.
final class MetadataPoller: @unchecked Sendable {
  /// Callbacks to the node, made on the event loop.
  struct Listener {
    /// Reports the notice; called once.
    var leave: (InterruptionNoticeSource) -> Void
    /// Whether the node is still handing over its work.
    var isHandoffPending: () -> Bool
    /// Logs a message.
    var note: (String) -> Void
  }

  private let loop: any EventLoop
  private let source: InterruptionSource
  private let listener: Listener
  private var inquiry: MetadataSession
  private var exchange: MetadataConnection?
  private var isStopped = false

  init(_ loop: any EventLoop, _ source: InterruptionSource, _ listener: Listener) {
    self.loop = loop
    self.source = source
    self.listener = listener
    inquiry = MetadataSession(source)
  }

  /// Starts polling; call it on the event loop.
  func start() { ask() }

  /// Stops polling; call it on the event loop.
  func stop() {
    isStopped = true
    exchange?.cancel()
  }

  private func ask() {
    guard !isStopped else { return }
    guard let request = inquiry.request(at: MonotonicClock.now, isHandoffPending: listener.isHandoffPending()) else {
      return ask(after: source.interval)
    }
    let exchange = MetadataConnection(request, to: source.metadata)
    self.exchange = exchange
    exchange.start(on: loop).whenSuccess { answer in
      self.exchange = nil
      if !self.isStopped { self.handleResponse(answer, to: request) }
    }
  }

  private func handleResponse(_ answer: MetadataResponse, to request: MetadataRequest) {
    let step = inquiry.handleResponse(answer, to: request, at: MonotonicClock.now)
    if let remark = step.remark { listener.note(remark) }
    if let notice = step.notice { listener.leave(notice) }
    if let pause = step.pause { ask(after: pause) }
  }

  private func ask(after pause: TimeSpan) {
    loop.scheduleTask(in: .nanoseconds(pause.nanoseconds)) { self.ask() }
  }
}
