import Raft

/// Keeps the possible causes of outages for as long as such an outage can still be reported.
struct CauseFinder: Sendable {
  private struct Fault: Sendable {
    var id: FaultID
    var label: String
    var start: Instant
    /// When it ended; nil while it lasts.
    var end: Instant?
  }

  private struct Loss: Sendable {
    var group: Int
    var interval: ElectionTracker.Leaderless
    /// Made when the loss is recorded: by the time of the outage's row, the leader's node ID may have been reused.
    var label: String

    init(_ interval: ElectionTracker.Leaderless, group: Int, names: NameTable) {
      (self.group, self.interval) = (group, interval)
      label = interval.old.map { "\(interval.trigger.rawValue) \(names.node($0))" } ?? "initial election"
    }
  }

  private let threshold: TimeSpan
  private var faults: [Fault] = []
  private var losses: [Loss] = []
  private var pruneAt = 64

  init(threshold: TimeSpan) { self.threshold = threshold }

  /// How many past events are held.
  var count: Int { faults.count + losses.count }

  /// Whether enough events have accumulated to prune them.
  var wantsPruning: Bool { count >= pruneAt }

  mutating func add(_ id: FaultID, label: String, start: Instant, end: Instant?) {
    faults.append(Fault(id: id, label: label, start: start, end: end))
  }

  mutating func end(_ id: FaultID, at: Instant) {
    if let index = faults.firstIndex(where: { $0.id == id }) { faults[index].end = at }
  }

  mutating func add(_ interval: ElectionTracker.Leaderless, group: Int, names: NameTable) {
    losses.append(Loss(interval, group: group, names: names))
  }

  /// Drops the events that ended before any outage that may still be reported.
  mutating func prune(before earliest: Instant) {
    func matters(_ end: Instant?) -> Bool { end.map { $0 + threshold >= earliest } ?? true }
    faults.removeAll { !matters($0.end) }
    losses.removeAll { !matters($0.interval.end) }
    pruneAt = max(64, 2 * count)
  }

  /// The cause of an outage that began at `start`; `current` is the ongoing loss of leadership, if any.
  ///
  /// An event is a candidate if it began at most the threshold after the last success (any later, the outage had
  /// already begun), and ended at most the threshold before it.
  func cause(of start: Instant, group: Int, current: ElectionTracker.Leaderless?, names: NameTable) -> String {
    func touches(_ from: Instant, _ to: Instant?) -> Bool {
      from <= start + threshold && (to.map { start <= $0 + threshold } ?? true)
    }
    var labels: [String] = []
    for fault in faults where touches(fault.start, fault.end) && !labels.contains(fault.label) {
      labels.append(fault.label)
    }
    if labels.isEmpty {
      let lasting = current.map { [Loss($0, group: group, names: names)] } ?? []
      for loss in losses + lasting where loss.group == group && touches(loss.interval.start, loss.interval.end) {
        if !labels.contains(loss.label) { labels.append(loss.label) }
      }
    }
    return labels.isEmpty ? "unexplained" : labels.joined(separator: "; ")
  }
}

/// Identifies a fault whose end is not known yet.
package struct FaultID: Hashable, Sendable {
  var rawValue: Int
}
