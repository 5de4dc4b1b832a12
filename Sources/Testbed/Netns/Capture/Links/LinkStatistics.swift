import Raft
import RaftNetworkModel
import RaftTraces

/// Statistics of the captured packets from one host to another.
struct LinkStatistics {
  /// Packets that entered.
  var packets = 0
  /// Packets that did not come out, asked for or not.
  var lost = 0
  /// Packets that the link's model may lose, or has to let through.
  var judged = 0
  /// Those of them that did not come out.
  var missing = 0
  /// How many of them the models lose on average.
  var expectedMissing = 0.0
  /// Packets that came through although the hosts were cut off from each other.
  var leaks = 0
  /// Packets that came through and may come twice, how often that happened, and how often the models say.
  var copiable = 0
  var copies = 0
  var expectedCopies = 0.0
  /// Packets that overtook another although the link keeps order.
  var overtakings = 0
  /// The packets' transit times, in nanoseconds.
  var residences: [Int64] = []
  /// Their excess over the model's delay without jitter.
  var residuals: [Int64] = []
  /// The same by the model, jitter included, one list for each time that it was played; none without jitter.
  var played: [[Int64]] = []
  /// How many packets met each delay and bandwidth.
  var models: [Configured: Int] = [:]
  /// The bytes that came out in each second, and those that the model says.
  var measuredBytes: [Int64: Int] = [:]
  var modelledBytes: [Int64: Int] = [:]
  /// When the last packet is due of those that have to keep their places, without jitter.
  var lastDue = Int64.min
  /// The last exit of one of them.
  var lastExit = Int64.min

  /// A link's configured parameters.
  struct Configured: Hashable {
    var delay: TimeSpan
    var bandwidth: Bandwidth?
  }

  /// What most packets met.
  var configured: Configured {
    // Of two that are met alike often, always the same.
    models.max {
      ($0.value, $0.key.delay, $0.key.bandwidth?.bitsPerSecond ?? .max)
        < ($1.value, $1.key.delay, $1.key.bandwidth?.bitsPerSecond ?? .max)
    }?.key ?? Configured(delay: .zero, bandwidth: nil)
  }
}
