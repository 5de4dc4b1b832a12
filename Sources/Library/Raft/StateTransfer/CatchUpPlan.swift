/// The sizes that let a source choose the cheapest way to bring a replica up to date.
package struct SnapshotSizes: Sendable, Hashable {
  /// The bytes of the latest snapshot; nil if the host does not have it.
  package var latest: Int?
  /// The estimated bytes of a snapshot taken now; nil if the host cannot take one.
  package var new: Int?

  package init(latest: Int?, new: Int?) {
    self.latest = latest
    self.new = new
  }

  var largest: Int { max(latest ?? 0, new ?? 0) }
}

/// How a lagging replica is brought up to date.
enum CatchUpPlan: Sendable {
  /// The entries that it is missing.
  case log
  /// The latest snapshot and the entries after it.
  case latestSnapshot
  /// A snapshot that the host has yet to take.
  case newSnapshot

  /// The plan with the fewest bytes; nil if there is none.
  ///
  /// - Parameters:
  ///   - position: The replica's last entry.
  ///   - end: The last entry that it is to get.
  ///   - needsSnapshot: Whether entries alone are of no help to it.
  ///   - sizes: Nil for a host that reports none: it has its latest snapshot, and sends it only when the log is compacted.
  static func cheapest(
    after position: LogIndex, through end: LogIndex, needsSnapshot: Bool = false, in log: borrowing RaftLog,
    sizes: SnapshotSizes?, _ limits: TransferLimits
  ) -> CatchUpPlan? {
    var options: [(plan: CatchUpPlan, bytes: Int)] = []
    if !needsSnapshot, position >= log.base.index {
      // A replica that lags by what was in flight should not stop serving for a snapshot.
      let bonus = position == .zero ? limits.foregroundBytes : limits.inflightBytes
      // Entries cannot be split, so clients would wait behind those of a bulk load. They count twice.
      let unpaced = position == .zero ? log.cost(ofEntriesAbove: limits.foregroundBytes, through: end) : 0
      options.append((.log, log.bytes(after: position, through: end) + unpaced - bonus))
    }
    let latest = log.snapshot.last.index
    guard let sizes else { return options.first?.plan ?? (latest > position ? .latestSnapshot : nil) }
    if let bytes = sizes.latest, latest > position, latest >= log.base.index {
      options.append((.latestSnapshot, bytes + log.bytes(after: latest, through: end)))
    }
    // Taking a snapshot costs time too, so it counts one and a half times.
    if let bytes = sizes.new { options.append((.newSnapshot, bytes + max(bytes / 2, limits.foregroundBytes))) }
    return options.min { $0.bytes < $1.bytes }?.plan
  }
}

extension RaftLog {
  /// Whether the log has all entries after a position, and they take at most this many bytes.
  func isBacklog(after position: LogIndex, within bytes: Int) -> Bool {
    position >= base.index && start(ofLast: bytes, through: lastIndex, notBefore: position.next) <= position.next
  }

  /// The size of the entries after a position that is not compacted.
  func bytes(after position: LogIndex, through end: LogIndex) -> Int {
    position < end ? cost(from: position.next, through: end) : 0
  }
}
