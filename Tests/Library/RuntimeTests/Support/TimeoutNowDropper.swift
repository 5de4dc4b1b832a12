import NIOCore
import Raft
import RaftWire

@testable import RaftRuntime

/// Drops the first `TimeoutNow` that a node sends, and nothing else.
final class TimeoutNowDropper: FrameShaper {
  private(set) var hasDropped = false
  private unowned let host: NodeHost

  init(_ host: NodeHost) { self.host = host }

  func shape(_ frame: ShapedFrame, to link: PeerLink) {
    if !hasDropped, case .timeoutNow = message(in: frame) {
      hasDropped = true
    } else {
      host.peers.enqueue(frame, for: link)
    }
  }

  private func message(in frame: ShapedFrame) -> Message? {
    try! frame.bytes.withUnsafeReadableBytes { bytes in
      var splitter = FrameSplitter(limits: FrameLimits())
      var cursor = 0
      guard let raw = try splitter.next(in: bytes, from: &cursor) else { return nil }
      return try FrameDecoder().envelope(raw)?.message
    }
  }

  var replyDelay: TimeSpan? { nil }
  func backlog(toClient connection: FrameConnection?) -> TimeSpan { .zero }
  func backlog(to peer: NodeID) -> TimeSpan { .zero }
  var nextDue: Instant { .distantFuture }
  func limitEgress(ofLast bytes: Int, to connection: FrameConnection, at now: Instant) {}
  func egressStatus(at now: Instant) -> EgressStatus? { nil }
  func sendDueFrames() {}
  func dropFrames(to link: PeerLink) {}
  func delay(from locality: Locality) -> TimeSpan? { nil }
  func placesChanged(_ places: [NodeIntroduction]) {}
  func apply(_ update: LinkUpdate, at now: Instant) -> AdminResponse { preconditionFailure("it has no links") }
}
