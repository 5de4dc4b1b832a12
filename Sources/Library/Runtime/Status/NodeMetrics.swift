import Raft

/// A node's counters since it started.
package struct NodeMetrics {
  /// Turns of the server.
  package var turns: UInt64 = 0
  /// How often the event loop polled instead of sleeping.
  package var polls: UInt64 = 0
  /// The duration of the longest recent turn, from its first input to its last output.
  var longestTurn = LongestTurn()
  /// Client operations executed: commands applied and reads served.
  package var operations: UInt64 = 0
  /// Writes submitted to the log, the bytes of their entries, and the number of durability reports.
  package var writes: UInt64 = 0
  package var logBytes: UInt64 = 0
  package var durableReports: UInt64 = 0
  /// The time for which writes waited for the disk.
  package var syncTime = TimeSpan.zero
  /// Client frames received and sent, and their bytes.
  package var clientFrames: UInt64 = 0
  package var clientBytes: UInt64 = 0
  /// Messages whose sender is not the connection's peer, or whose receiver is not this node.
  package var misaddressed: UInt64 = 0
  /// Messages for unknown nodes.
  package var unknownReceivers: UInt64 = 0
  /// Replies for closed connections.
  package var lateReplies: UInt64 = 0
  /// How often the role changed.
  package var roleChanges: UInt64 = 0
  /// How often the known leader changed.
  package var leaderChanges: UInt64 = 0
  /// Interruption notices.
  package var notices: UInt64 = 0
  /// Processes rejected for running on a copy of a member's data directory.
  package var copiesRefused: UInt64 = 0
  /// Requests forwarded to the leader.
  package var forwarded: UInt64 = 0
}

/// A link's traffic since the node started.
package struct LinkMetrics {
  /// Frames and bytes written to the socket, or to the emulated link.
  package var framesOut: UInt64 = 0
  package var bytesOut: UInt64 = 0
  /// Frames and bytes received.
  package var framesIn: UInt64 = 0
  package var bytesIn: UInt64 = 0
  /// Frames dropped because there was no connection, or the send queue was full.
  package var dropped: UInt64 = 0
  /// The last round trip of a ping.
  package var roundTrip: TimeSpan?
}
