import Raft

/// The recommendations of a sliding time window.
struct RecommendationWindow {
  private var entries: [(at: Instant, count: Int)] = []

  /// Adds a recommendation, and returns the lowest and highest of the last `length`.
  mutating func add(_ count: Int, at now: Instant, length: TimeSpan) -> (lowest: Int, highest: Int) {
    entries.removeAll { now - $0.at >= length }
    entries.append((now, count))
    return entries.reduce((count, count)) { (min($0.0, $1.count), max($0.1, $1.count)) }
  }
}
