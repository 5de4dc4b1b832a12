import Raft
import RaftPolicies

extension Validation {
  /// Checks that the run can have the spec's witnesses and commit quorum, and that they are safe together.
  func checkQuorum() {
    let keys = ["group.voters", "group.witnesses", "group.commit_quorum", "sites"]
    guard !keys.contains(where: reading.blames), spec.firstConfiguration.isExtended else { return }
    let first = spec.firstConfiguration
    let key = first.witnesses.isEmpty ? "group.commit_quorum" : "group.witnesses"
    if spec.system == .multiRaft {
      reading.refuse(key, "found it with system: multi-raft, expected one group")
    } else if spec.adapter != nil {
      reading.refuse(key, "found it with an adapter, expected implementation: eraft")
    } else if let size = first.commitQuorum.voters, size > first.voters.count {
      reading.refuse(
        "group.commit_quorum", "found \(size), expected at most the \(first.voters.count) voters and witnesses")
    } else if let problem = first.safetyProblem {
      reading.refuse(key, "found that \(problem), expected fewer witnesses than the commit quorum")
    }
  }
}
