import Raft
import RaftBase
import RaftNetworkModel

extension ExperimentSpec {
  /// Warns if the run sees too few draws of a jitter that matters for a p99. The measured jitter is mild, unless its hold is changed.
  package var jitterWarnings: [SpecWarning] {
    guard let table = try? links.table(sites: sites) else { return [] }
    let ids = sites.indices.map { SiteID(UInt16($0)) }
    let holds = ids.flatMap { from in ids.map { table[from, $0] } }.compactMap { link -> TimeSpan? in
      if case .centred = link.jitter, link.jitterHold == nil { return nil }
      guard link.jitter.tail > link.delay / 5 else { return nil }
      return JitterProcess(link.jitter, hold: link.jitterHold, seed: 0).hold
    }
    guard let hold = holds.max(), hold > JitterProcess.shortestAutomaticHold, hold * 100 > duration - warmup else {
      return []
    }
    let draws = ((duration - warmup).seconds / hold.seconds).rounded(.up)
    let message =
      "a draw of the jitter holds for \(Int(hold.milliseconds)) ms, so the run sees only about \(Int(draws)) of them "
      + "on a link, and its tail latency can be far off"
    return [SpecWarning(key: links.jitterHold == nil ? "links.jitter" : "links.jitter_hold", message: message)]
  }
}
