import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftPolicies

/// Timeouts derived from the spec.
extension RunPlan {
  /// A generous time for real observers to fetch the initial state, one after the other and over the slowest path.
  package var fleetTransferTime: TimeSpan {
    let sites = spec.sites.compactMap(spec.siteID)
    let limits =
      sites.flatMap { from in sites.map { links[from, $0].bandwidth } }
      + initialNodes.map { machine(of: $0.placement.instance).egress }
    let bitsPerSecond = limits.compactMap { $0?.bitsPerSecond }.reduce(100_000_000, min)
    let bytes = spec.stateBytes * Double(spec.initialFleet.count { $0.role == .observer })
    return .milliseconds(Int64(min(1e9, 4_000 * 8 * bytes / Double(bitsPerSecond))))
  }

  /// How long a retiring node keeps working, so that others can take over: three heartbeat intervals.
  package var grace: TimeSpan { spec.group.raft.heartbeatInterval * 3 }

  /// The timeout of a leadership transfer: the leader aborts it within one election timeout, and the new leader needs
  /// at most one more.
  package var transferTimeout: TimeSpan { spec.group.raft.electionTimeout.upperBound * 2 }

  /// The longest one-way delay of any link.
  package var longestDelay: TimeSpan {
    var longest = TimeSpan.zero
    for from in spec.sites.indices {
      for to in spec.sites.indices {
        longest = max(longest, delays.delay(from: SiteID(UInt16(from)), to: SiteID(UInt16(to))))
      }
    }
    return longest
  }
}
