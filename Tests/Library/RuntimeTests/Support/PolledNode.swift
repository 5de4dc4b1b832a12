import NIOCore
import NIOPosix
import Raft
import RaftExperiment
import Synchronization

@testable import RaftRuntime

/// Records what a node would learn from a metadata service.
final class PolledNode: Sendable {
  private let poller: MetadataPoller
  private let loop: any EventLoop
  private let heard: Heard

  private final class Heard: Sendable {
    let notices = Mutex<[InterruptionNoticeSource]>([])
    let remarks = Mutex<[String]>([])
    let isHandoffPending = Mutex(false)
  }

  var notices: [InterruptionNoticeSource] { heard.notices.withLock { $0 } }
  var remarks: [String] { heard.remarks.withLock { $0 } }

  init(_ source: InterruptionSource, isHandoffPending: Bool = false) {
    let heard = Heard()
    heard.isHandoffPending.withLock { $0 = isHandoffPending }
    self.heard = heard
    loop = MultiThreadedEventLoopGroup.singleton.next()
    poller = MetadataPoller(
      loop, source,
      .init(
        leave: { notice in heard.notices.withLock { $0.append(notice) } },
        isHandoffPending: { heard.isHandoffPending.withLock { $0 } },
        note: { remark in heard.remarks.withLock { $0.append(remark) } }))
    loop.execute { [poller] in poller.start() }
  }

  /// Marks the node's handoff as complete.
  func finishHandoff() { heard.isHandoffPending.withLock { $0 = false } }

  func stop() async throws { try await loop.submit { [poller] in poller.stop() }.get() }

  /// Sends one request to a service.
  static func ask(_ request: MetadataRequest, of address: NetworkAddress) async throws -> MetadataResponse {
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    return try await loop.flatSubmit { MetadataConnection(request, to: address).start(on: loop) }.get()
  }
}
