/// An observer's subscription at one source.
struct Upstream: Sendable {
  /// The maximum source timeout, as a multiple of the initial one.
  static var longestTimeout: Int64 { 8 }

  /// Why a source is tried.
  enum Purpose: Sendable {
    /// There is none that works.
    case replacement
    /// It ranks above the current one.
    case betterRank
    /// The current one is crowded, and named it.
    case sibling
    /// It may be nearer to the root of a tree that is too deep.
    case shortcut
  }

  var feed: FeedReceiver
  /// When the source was chosen, or last heard from.
  var heard: Instant
  /// How long the source may be silent.
  var timeout: TimeSpan
  /// When the source accepted the subscription.
  var accepted: Instant?
  var purpose = Purpose.replacement
  /// The state of the feed, as the source last reported it.
  var progress: FeedProgress?
  /// Since when the source has named no leader; nil while it does.
  var leaderlessSince: Instant?

  var node: NodeID { feed.source }

  /// Whether it is tried although the current source works.
  var isImprovement: Bool { purpose != .replacement }

  func isSilent(at now: Instant) -> Bool { now >= heard + timeout }

  mutating func recordLeader(_ leader: NodeID?, at now: Instant) {
    leaderlessSince = leader == nil ? leaderlessSince ?? now : nil
  }
}
