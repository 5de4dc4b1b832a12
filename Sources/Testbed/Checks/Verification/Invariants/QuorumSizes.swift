import Raft

/// The voters of one half of a configuration, and the sizes of their quorums. A checker must not share the arithmetic that it checks.
struct QuorumSizes: Equatable {
  let voters: [NodeID]
  let commit: Int

  /// The fewest voters that meet every commit quorum, and every other set of as many.
  var election: Int { (1...voters.count).first { $0 + commit > voters.count && 2 * $0 > voters.count } ?? voters.count }
}

extension Configuration {
  /// The incoming half first; none without voters.
  var halves: [QuorumSizes] {
    [(voters, commitQuorum), (outgoing, outgoingCommitQuorum)].filter { !$0.0.isEmpty }.map { voters, quorum in
      QuorumSizes(voters: voters, commit: min(voters.count, quorum.voters ?? voters.count / 2 + 1))
    }
  }

  /// Whether these nodes include an election quorum and a commit quorum of each half.
  package func canElectAndCommit(with nodes: [NodeID]) -> Bool {
    halves.allSatisfy { $0.voters.count(where: nodes.contains) >= max($0.election, $0.commit) }
  }
}
