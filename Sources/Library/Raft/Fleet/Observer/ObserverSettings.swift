/// The settings of an observer's feed.
public struct ObserverSettings: Sendable, Hashable {
  /// The interval between requests to the source while the feed is idle.
  public var requestInterval: TimeSpan = .milliseconds(150)
  /// How long a source may be silent before the observer tries the next one.
  public var sourceTimeout: TimeSpan = .milliseconds(600)
  /// How long the observer avoids a source that timed out or rejected it.
  public var sourceAvoidance: TimeSpan = .seconds(2)
  /// How many entries a source may send ahead of the next request.
  public var window: UInt32 = 65_536
  /// The preferred source of the feed.
  public var feed: FeedPreference = .nearest

  /// The source of the read index for linearizable reads.
  public var readIndex: ReadIndexSource = .leader

  /// The source of the read index for linearizable reads.
  public enum ReadIndexSource: String, Sendable, Hashable, CaseIterable {
    /// The leader, which first confirms its leadership (ReadIndex).
    case leader
    /// All voters, of which the fastest majority counts. This offloads the leader, and is faster if a majority is
    /// nearer than the leader. Intended for research. Falls back to the leader during configuration changes or if too
    /// few voters respond.
    case quorum
  }

  /// The preferred source of an observer's feed.
  public enum FeedPreference: Sendable, Hashable {
    /// The nearest source; among equally near ones the least loaded, and the leader last.
    case nearest
    /// The leader, and others only while none is known.
    case leader
  }

  /// The documented defaults.
  public init() {}
}
