/// Supervises a host that was asked for a new snapshot. If its disk has stalled, replicas must not wait for that for ever.
struct SnapshotWait: Sendable {
  /// The latest snapshot when the host was asked, and the time.
  private var request: (latest: LogIndex, at: Instant)?

  /// How long a state of this size may take to be saved: a stall of the disk, and then a slow one's 8 MB/s.
  static func timeout(for sizes: SnapshotSizes?, _ settings: Settings) -> TimeSpan {
    settings.timeouts.stalledWrite + .microseconds(Int64((sizes?.largest ?? 0) / 8))
  }

  /// Returns the sizes, without that of a new snapshot while one is overdue.
  mutating func review(_ sizes: SnapshotSizes, isWanted: Bool, latest: LogIndex, _ settings: Settings, at now: Instant)
    -> SnapshotSizes
  {
    if request?.latest != latest || sizes.new == nil { request = isWanted && sizes.new != nil ? (latest, now) : nil }
    guard let request, now - request.at > Self.timeout(for: sizes, settings) else { return sizes }
    return SnapshotSizes(latest: sizes.latest, new: nil)
  }
}
