/// The bounds on what a source sends to one replica.
struct TransferLimits: Sendable {
  var chunkBytes: Int
  var messageBytes: Int
  var messageEntries: Int
  var inflightBytes: Int
  /// The shortest time after which unacknowledged chunks are sent again.
  var retransmissionTimeout: TimeSpan
  /// How many replicas may receive their state concurrently.
  var concurrentTransfers: Int

  /// A backlog up to this size is sent as foreground traffic, and is never worth a snapshot.
  var foregroundBytes: Int { chunkBytes / 4 }
  /// A leader sends a state up to this size itself.
  var undelegatedBytes: Int { chunkBytes * 4 }

  init(_ settings: Settings) {
    chunkBytes = settings.snapshotChunkBytes
    messageBytes = settings.maximumBytesPerMessage
    messageEntries = settings.maximumEntriesPerMessage
    inflightBytes = settings.maximumInflightBytes
    retransmissionTimeout = settings.timeouts.retransmission
    concurrentTransfers = max(1, settings.maximumConcurrentTransfers)
  }
}
