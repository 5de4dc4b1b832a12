/// The receiving end of one feed: an observer's from its source, or a member's from its delegate.
struct FeedReceiver: Sendable {
  let source: NodeID
  private(set) var stream: FeedStream
  /// Whether a message of this stream was lost or overtaken.
  private(set) var hasGap = false

  init(from source: NodeID, stream: FeedStream) { (self.source, self.stream) = (source, stream) }

  func owns(_ stream: FeedStream, from sender: NodeID) -> Bool { sender == source && stream == self.stream }

  mutating func recordGap() { hasGap = true }

  /// Starts a new stream from the next request's position, which makes messages in flight stale.
  mutating func restart(as stream: FeedStream) { (self.stream, hasGap) = (stream, false) }

  func request(_ want: FeedRequest.Want, _ conditions: FeedConditions, from id: NodeID) -> Envelope {
    Envelope(
      from: id, to: source, message: .feedRequest(FeedRequest(stream: stream, want: want, conditions: conditions)))
  }

  func cancellation(from id: NodeID) -> Envelope {
    Envelope(from: id, to: source, message: .feedCancel(FeedCancel(stream: stream)))
  }
}
