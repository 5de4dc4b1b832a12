import Raft
import RaftNetworkModel
import RaftTraces

/// Statistics of the captured packets from one host to another.
struct LinkStatistics {
  /// Packets that entered the switch.
  var packets = 0
  /// Packets that did not leave the switch, whether or not that was intended.
  var lost = 0
  /// Packets that count for the loss check: the model either delivers them or loses them at random.
  var judged = 0
  /// Those of them that did not leave the switch.
  var missing = 0
  /// How many of them the models are expected to lose.
  var expectedMissing = 0.0
  /// Packets that came through although the hosts were cut off from each other.
  var leaks = 0
  /// Delivered packets that count for the duplication check, the observed duplicates, and the expected number.
  var copiable = 0
  var copies = 0
  var expectedCopies = 0.0
  /// Packets that overtook another although the link keeps order.
  var overtakings = 0
  /// The packets' transit times, in nanoseconds.
  var residences: [Int64] = []
  /// Their excess over the model's delay without jitter.
  var residuals: [Int64] = []
  /// The modelled residuals including jitter, one list per resampling; empty without jitter.
  var played: [[Int64]] = []
  /// The number of packets for each configured delay and bandwidth.
  var models: [Configured: Int] = [:]
  /// The bytes delivered in each second, as measured and as modelled.
  var measuredBytes: [Int64: Int] = [:]
  var modelledBytes: [Int64: Int] = [:]
  /// The latest due time, without jitter, of the packets that must stay in order.
  var lastDue = Int64.min
  /// The latest egress time of those packets.
  var lastExit = Int64.min

  /// A link's configured parameters.
  struct Configured: Hashable {
    var delay: TimeSpan
    var bandwidth: Bandwidth?
  }

  /// The parameters that applied to the most packets.
  var configured: Configured {
    // Break ties deterministically.
    models.max {
      ($0.value, $0.key.delay, $0.key.bandwidth?.bitsPerSecond ?? .max)
        < ($1.value, $1.key.delay, $1.key.bandwidth?.bitsPerSecond ?? .max)
    }?.key ?? Configured(delay: .zero, bandwidth: nil)
  }
}
