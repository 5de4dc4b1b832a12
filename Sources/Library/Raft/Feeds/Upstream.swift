/// An observer's subscription at one source.
struct Upstream: Sendable {
  /// The maximum source timeout, as a multiple of the initial one.
  static var longestTimeout: Int64 { 8 }

  let node: NodeID
  var stream: FeedStream
  /// When the source was chosen, or last heard from.
  var heard: Instant
  /// How long the source may be silent.
  var timeout: TimeSpan
  /// When the source accepted the subscription.
  var accepted: Instant?
  /// Whether it is tried only because it ranks above a source that works.
  var isImprovement = false
  /// Whether it is tried because the current source named it.
  var isSibling = false
  /// The state of the feed, as the source last reported it.
  var progress: FeedProgress?

  func isSilent(at now: Instant) -> Bool { now >= heard + timeout }
}
