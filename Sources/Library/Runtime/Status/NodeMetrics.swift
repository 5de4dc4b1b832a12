import Raft

/// What a host counts since it started.
package struct NodeMetrics {
  /// Turns of the server.
  package var turns: UInt64 = 0
  /// How often the loop looked for input instead of sleeping.
  package var polls: UInt64 = 0
  /// How long the loop was busy with a turn, from its first input to the last thing sent.
  var longestTurn = LongestTurn()
  /// Operations of clients that were executed: commands applied and reads served.
  package var operations: UInt64 = 0
  /// Writes given to the disk, what their entries take in bytes, and how often it reported some of them as durable.
  package var writes: UInt64 = 0
  package var logBytes: UInt64 = 0
  package var durableReports: UInt64 = 0
  /// Frames of clients that came and that were sent, and their bytes.
  package var clientFrames: UInt64 = 0
  package var clientBytes: UInt64 = 0
  /// Messages from, or for, others than the connection's node and this one.
  package var misaddressed: UInt64 = 0
  /// Messages for nodes that nothing is known of.
  package var unknownReceivers: UInt64 = 0
  /// Answers for connections that had ended.
  package var lateReplies: UInt64 = 0
  /// How often the role changed.
  package var roleChanges: UInt64 = 0
  /// How often another leader was heard of.
  package var leaderChanges: UInt64 = 0
  /// Interruption notices.
  package var notices: UInt64 = 0
  /// Processes that were refused since they run on a copy of a member's data directory.
  package var copiesRefused: UInt64 = 0
  /// Requests passed on to the leader.
  package var forwarded: UInt64 = 0
}

/// What went over a link since the node started.
package struct LinkMetrics {
  /// Frames and bytes that were handed to the system, or to the emulated link.
  package var framesOut: UInt64 = 0
  package var bytesOut: UInt64 = 0
  /// Frames and bytes that came.
  package var framesIn: UInt64 = 0
  package var bytesIn: UInt64 = 0
  /// Frames that were lost because there was no connection, or because it was choked.
  package var dropped: UInt64 = 0
  /// The last round trip of a ping.
  package var roundTrip: TimeSpan?
}
