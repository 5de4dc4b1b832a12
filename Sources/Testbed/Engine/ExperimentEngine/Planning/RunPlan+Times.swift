import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel

/// Timeouts derived from the spec.
extension RunPlan {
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
