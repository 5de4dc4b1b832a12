/// The shape that a site's feed tree is kept within.
///
/// Every level delays the reads below it, and every subscriber costs its source a copy of the log. A small fleet may have a heavy
/// log, so its tree is narrow. A large one pays off only with a lighter log, so its tree is wider.
struct FeedTreeShape: Sendable, Equatable {
  /// Beyond this many levels, a tree grows wider before it grows deeper.
  private static var preferredLevels: Int { 4 }
  /// One copy less than a source tolerates, which leaves its NIC room for reads.
  private static var widestFanOut: Int { FeedSource.widestFanOut - 1 }

  private(set) var levels = 3
  private(set) var fanOut = Int(SourceTable.fanOut)

  /// The smallest shape that holds all observers below one root, so that one that is too deep can always move up.
  init(observers: Int) {
    while capacity < observers {
      if levels < Self.preferredLevels || fanOut == Self.widestFanOut { levels += 1 } else { fanOut += 1 }
    }
  }

  /// The most hops from the leader, if a follower or a secretary feeds the root.
  var depth: Int { levels + 1 }

  private var capacity: Int { (0..<levels).reduce(0) { below, _ in 1 + fanOut * below } }
}
