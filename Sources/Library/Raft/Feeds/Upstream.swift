/// An observer's subscription at one source.
struct Upstream: Sendable {
  /// How many times as long as at first a source may be silent at most.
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

  func isSilent(at now: Instant) -> Bool { now >= heard + timeout }
}
