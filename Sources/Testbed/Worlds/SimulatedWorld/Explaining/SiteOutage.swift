import Raft
import RaftBase
import RaftExperimentEngine
import RaftSimulation
import RaftTraces

/// A time in which no read, or no write, of one site's clients succeeded while other sites were served. It is found in the
/// replay, since runs before format 6 have no `site_outages.csv`.
package struct SiteOutage: Sendable {
  /// As in `outages.csv`.
  private static let threshold = TimeSpan.seconds(1)

  package var site: String
  package var kind: OutageKind
  /// The part of it in which the explained operation was pending.
  package var duration: TimeSpan
  package var servedSites: [String]

  init?(during operation: LatencyRow, _ span: TraceSpan, in trace: SimulationTrace, names: NameTable) {
    let kind = OutageKind(operation.operation)
    let successes = Dictionary(grouping: trace.successes.filter { OutageKind($0.kind) == kind }) { names.site($0.site) }
    func longestGap(at site: String, within span: TraceSpan) -> TraceSpan {
      let times = (successes[site] ?? []).map(\.at).filter { span.start < $0 && $0 < span.end }
      return zip([span.start] + times, times + [span.end]).map(TraceSpan.init).max { $0.length < $1.length } ?? span
    }
    let gap = longestGap(at: operation.site, within: span)
    // When the whole group fails, the sites' gaps are only shifted against each other.
    let served = successes.keys.filter {
      let own = longestGap(at: $0, within: gap).length
      // If the site had the leader, the others need an election first.
      return own * (own <= Self.threshold ? 2 : 3) <= gap.length
    }
    guard gap.length > Self.threshold, !served.isEmpty else { return nil }
    (site, self.kind, duration, servedSites) = (operation.site, kind, gap.length, served.sorted())
  }
}
