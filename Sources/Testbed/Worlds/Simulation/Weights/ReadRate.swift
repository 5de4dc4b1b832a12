import Raft

/// The reads per second that reach one replica, estimated from its latest bundles.
///
/// A site's bundles go to its replicas in turn, so in a large fleet most intervals of ``TurnModel`` see none at a given replica.
struct ReadRate: Sendable {
  /// The fewest bundles that an estimate rests on, once there have been as many.
  private static var fewestBundles: Double { 4 }
  /// A pause of this many mean gaps between bundles means that the load has stopped.
  private static var longestPause: Double { 2.5 }

  private var (reads, bundles, seconds) = (0.0, 0.0, 0.0)
  /// The seconds since the last interval that had a bundle.
  private var idle = 0.0

  var perSecond: Double { seconds > 0 ? reads / seconds : 0 }

  /// The longest time between two bundles while the load goes on.
  var longestGap: TimeSpan {
    max(TurnModel.interval / 2, .nanoseconds(Int64(Self.longestPause * seconds / max(1, bundles) * 1e9)))
  }

  /// Adds an interval.
  mutating func record(reads added: Int, in arrivals: Int, over span: Double) {
    idle += span
    guard arrivals > 0 else {
      if bundles > 1, idle > longestGap.seconds { (reads, bundles, seconds) = (0, 0, 0) }
      return
    }
    let kept = min(1, max(0, Self.fewestBundles - Double(arrivals)) / max(1, bundles))
    (reads, bundles) = (reads * kept + Double(added), bundles * kept + Double(arrivals))
    seconds = seconds * kept + (kept > 0 ? idle : span)
    idle = 0
  }
}
