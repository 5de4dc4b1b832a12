import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel

/// How long things may take, by the spec.
extension RunPlan {
  /// How long a node that is to go works on, so that others can take over: three heartbeats.
  package var grace: TimeSpan { spec.group.raft.heartbeatInterval * 3 }

  /// How long a transfer of leadership may take: a leader gives it up within an election timeout, and the new one needs
  /// another at most.
  package var transferTimeout: TimeSpan { spec.group.raft.electionTimeout.upperBound * 2 }

  /// The longest delay of a link, one way.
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
