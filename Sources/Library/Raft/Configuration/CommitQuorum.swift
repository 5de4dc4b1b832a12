/// How many voters must store an entry to commit it (Howard et al., "Flexible Paxos", 2016).
///
/// Fewer than a majority commit sooner. In return an election needs more voters, since it must meet every commit quorum.
public struct CommitQuorum: Hashable, Sendable, LosslessStringConvertible {
  /// The number of voters, or zero for a majority; as it is stored and sent.
  package let rawValue: UInt16

  /// More than half of the voters, as in standard Raft.
  public static var majority: CommitQuorum { CommitQuorum(unchecked: 0) }

  /// This many voters, or all of them while there are fewer. Nil unless `voters` is in 2 ... 65,535: with one, a single lost
  /// disk would take acknowledged writes with it.
  public init?(voters: Int) {
    guard (2...Int(UInt16.max)).contains(voters) else { return nil }
    rawValue = UInt16(voters)
  }

  /// Reads a ``description``.
  public init?(_ description: String) {
    if description == "majority" { self = .majority } else { self.init(voters: Int(description) ?? 0) }
  }

  /// Decodes a value; nil if it is invalid.
  package init?(rawValue: UInt32) {
    if rawValue == 0 { self = .majority } else { self.init(voters: Int(rawValue)) }
  }

  private init(unchecked: UInt16) { rawValue = unchecked }

  /// The number of voters; nil for a majority.
  public var voters: Int? { rawValue == 0 ? nil : Int(rawValue) }

  /// The number, or `majority`.
  public var description: String { voters.map { "\($0)" } ?? "majority" }

  /// How many of this many voters form a quorum.
  @inline(__always)
  package func size(_ kind: Quorum.Kind, of count: Int) -> Int {
    let majority = count / 2 + 1
    guard rawValue > 0, count > 0 else { return majority }
    let commit = min(Int(rawValue), count)
    // Raft also needs any two election quorums to meet.
    let election = max(count - commit + 1, majority)
    return kind == .commit ? commit : kind == .election ? election : max(commit, election)
  }

  /// How many more voters may fail, if this many are healthy.
  package func tolerance(of count: Int, healthy: Int) -> Int { max(0, healthy - size(.both, of: count)) }
}
