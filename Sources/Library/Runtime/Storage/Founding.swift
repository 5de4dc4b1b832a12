import Raft
import RaftReplica
import RaftStorage

/// The voters, witnesses and commit quorum that a member founded its group with.
///
/// Each founder takes them from its own file. If the files differ, so do the quorums, so peers compare a hash in the handshake.
enum Founding {
  private static let fileName = "founding"

  /// The stored hash, which is written before the log has any content. Zero for a member that joined a running group, or whose
  /// directory is older than this file.
  static func hash(of state: DurableState, in files: inout some FileSystem) throws(StorageError) -> UInt64 {
    if let stored = try files.numbers(in: fileName, count: 1) { return stored[0] }
    let first = state.snapshot.configuration
    guard state.hardState.term == .zero, !first.voters.isEmpty else { return 0 }
    var hash = StableHash(seed: UInt64(first.commitQuorum.rawValue))
    for voter in first.voters { hash.combine(UInt64(voter.rawValue) << 1 | (first.isWitness(voter) ? 1 : 0)) }
    try files.replace(fileName, with: "\(hash.value)\n")
    return hash.value
  }
}
