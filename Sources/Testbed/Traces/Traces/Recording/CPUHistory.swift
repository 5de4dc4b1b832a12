import Raft

/// Each node's CPU time over the run, by the hour, from its rows of `traffic.csv`.
package struct CPUHistory: Sendable {
  /// Consecutive windows that together stand for at least an hour, unless they are the last.
  package struct Period: Sendable {
    package fileprivate(set) var length = TimeSpan.zero
    package fileprivate(set) var cpuTime = TimeSpan.zero
  }

  private var periods: [String: [Period]] = [:]

  package subscript(node: String) -> [Period] { periods[node] ?? [] }

  mutating func add(_ row: TrafficRow) {
    let length = Fixed.span(from: row.start, to: row.end) * Int64(row.weight)
    var own = periods.removeValue(forKey: row.node) ?? []
    var period = own.last.map { $0.length < .seconds(3_600) } == true ? own.removeLast() : Period()
    period.length = period.length + length
    period.cpuTime = period.cpuTime + TimeSpan(seconds: length.seconds * (row.cpuBusy?.value ?? 0))
    own.append(period)
    periods[row.node] = own
  }
}
