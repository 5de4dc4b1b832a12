/// The settings of a secretary.
public struct SecretarySettings: Sendable, Hashable {
  /// The secretary's locality.
  public var locality: Locality
  /// The maximum number of followers that it serves.
  public var capacity: UInt16 = 64
  /// The interval between enlistments. The leader drops a secretary that is silent for its relay timeout, so use at
  /// most a third of that timeout.
  public var enlistmentInterval: TimeSpan = .milliseconds(150)
  /// How long a batch may wait in the secretary before it is dropped. Use at most half of the shortest election
  /// timeout: anything relayed later only duplicates what the leader has sent by then (rule R5).
  public var longestHold: TimeSpan = .milliseconds(400)
  /// The maximum bytes of entries queued for relaying; beyond it the oldest batch is dropped (rule R6).
  public var maximumQueuedBytes = 16 << 20
  /// The maximum number of entries kept for observers.
  public var feedCapacity = 8_192
  /// The maximum bytes of entries in one feed message.
  public var maximumBytesPerMessage = 1 << 20
  /// The maximum bytes of entries in flight to observers, plus one message per observer.
  public var maximumInflightBytes = 16 << 20
  /// The maximum number of observers that it feeds.
  public var maximumFeeds = 1_024
  /// How long an observer's feed stays active without a request.
  public var feedExpiry: TimeSpan = .seconds(2)

  /// The documented defaults.
  public init(locality: Locality) { self.locality = locality }
}
