import Raft
import RaftExperimentEngine
import RaftSimulation

/// Why the time of a step was spent.
struct RootCause {
  /// A resource that the traffic of several senders or connections shares.
  enum Resource: Hashable {
    case nic(NodeID)
    case link(TrafficLog.Link)
  }

  var kind: DelayPart
  /// A clause that names the culprit, such as "us-east-1.0 went down".
  var reason: String
  /// Where a message was queued, and when the traffic ahead of it left the NIC or arrived over the link.
  var queue: (resource: Resource, span: TraceSpan)?

  init(_ kind: DelayPart, _ reason: String, queue: (resource: Resource, span: TraceSpan)? = nil) {
    (self.kind, self.reason, self.queue) = (kind, reason, queue)
  }
}

/// An interval of simulated time; empty unless it ends after its start.
struct TraceSpan {
  var start: Instant
  var end: Instant

  init(_ start: Instant, _ end: Instant) { (self.start, self.end) = (start, end) }

  var length: TimeSpan { end > start ? end - start : .zero }

  func clipped(to other: TraceSpan) -> TraceSpan { TraceSpan(max(start, other.start), min(end, other.end)) }

  /// Disjoint spans, in order, that cover the same time.
  static func union(_ spans: [TraceSpan]) -> [TraceSpan] {
    spans.sorted { $0.start < $1.start }.reduce(into: []) { merged, span in
      guard let last = merged.last, span.start <= last.end else { return merged.append(span) }
      merged[merged.count - 1].end = max(last.end, span.end)
    }
  }
}
