/// The one place that counts quorums. It holds the voters of one configuration as slots, so that counting needs no lookups.
///
/// In a joint configuration every decision needs both halves (Raft thesis, 4.3).
package struct Quorum: Sendable {
  /// Every election quorum meets every other quorum. Two commit quorums need not meet.
  package enum Kind: Sendable {
    /// It commits an entry. It also confirms a leader, since no other can be elected without one of its voters.
    case commit
    /// It elects a leader. One of its voters has each committed entry.
    case election
    /// The voters that a group needs in order to elect and to commit.
    case both
  }

  /// How many of this many voters form a quorum.
  @inline(__always)
  package static func size(_ kind: Kind, of voters: Int) -> Int { voters / 2 + 1 }

  /// How many more voters may fail, if this many are healthy.
  package static func tolerance(of voters: Int, healthy: Int) -> Int { max(0, healthy - size(.both, of: voters)) }

  private(set) var incoming: ContiguousArray<Int> = []
  private(set) var outgoing: ContiguousArray<Int> = []
  #if Mutants
    /// Whether half of the voters count as a majority (``Mutant/commitsOnHalf``).
    var takesHalfForMajority = false
  #endif

  init(_ configuration: Configuration) {
    incoming = ContiguousArray(configuration.voters.map(\.slot))
    outgoing = ContiguousArray(configuration.outgoing.map(\.slot))
  }

  var isJoint: Bool { !outgoing.isEmpty }

  func contains(_ slot: Int) -> Bool { incoming.contains(slot) || outgoing.contains(slot) }

  /// How many of the incoming voters form a quorum.
  @inline(__always)
  func size(_ kind: Kind) -> Int { size(kind, among: incoming.count) }

  @inline(__always)
  private func size(_ kind: Kind, among voters: Int) -> Int {
    #if Mutants
      if takesHalfForMajority, kind == .commit { return voters - voters / 2 }
    #endif
    return Self.size(kind, of: voters)
  }

  /// Whether the voters that satisfy a predicate include a quorum.
  func isMet(_ kind: Kind, by holds: (Int) -> Bool) -> Bool {
    func isMet(in half: ContiguousArray<Int>) -> Bool {
      half.isEmpty || half.count(where: holds) >= size(kind, among: half.count)
    }
    return isMet(in: incoming) && isMet(in: outgoing)
  }

  /// The result of an election so far, given each voter's ballot.
  func outcome(_ ballot: (Int) -> Ballot) -> QuorumTable.Vote {
    if isMet(.election, by: { ballot($0) == .granted }) { return .won }
    return isMet(.election) { ballot($0) != .refused } ? .pending : .lost
  }

  /// The largest value that a quorum has reached, given every voter's value. Match indices yield the commit index,
  /// acknowledged rounds the confirmed round, and contact times the last contact with a quorum.
  @inline(__always)
  func reached(_ kind: Kind, _ value: (Int) -> UInt64) -> UInt64 {
    let first = reached(kind, in: incoming, value)
    return isJoint ? min(first, reached(kind, in: outgoing, value)) : first
  }

  @inline(__always)
  private func reached(_ kind: Kind, in voters: ContiguousArray<Int>, _ value: (Int) -> UInt64) -> UInt64 {
    // An empty half agrees with everything; only a node that knows no configuration at all sees one.
    guard !voters.isEmpty else { return .max }
    let rank = voters.count - size(kind, among: voters.count)
    return withUnsafeTemporaryAllocation(of: UInt64.self, capacity: voters.count) { values in
      for place in 0..<voters.count { values.initializeElement(at: place, to: value(voters[place])) }
      return values.select(rank: rank)
    }
  }
}

/// A voter's response to a candidate.
enum Ballot: UInt8, Sendable { case missing, granted, refused }

extension UnsafeMutableBufferPointer<UInt64> {
  /// The element at `rank` in ascending order; reorders the buffer.
  fileprivate func select(rank: Int) -> UInt64 {
    var low = 0
    var high = count - 1
    while high - low > 16 {
      let pivot = self[low + (high - low) / 2]
      var left = low
      var right = high
      while left <= right {
        while self[left] < pivot { left += 1 }
        while self[right] > pivot { right -= 1 }
        if left <= right {
          swapAt(left, right)
          left += 1
          right -= 1
        }
      }
      if rank <= right { high = right } else if rank >= left { low = left } else { return self[rank] }
    }
    var place = low + 1
    while place <= high {
      let value = self[place]
      var hole = place
      while hole > low && self[hole - 1] > value {
        self[hole] = self[hole - 1]
        hole -= 1
      }
      self[hole] = value
      place += 1
    }
    return self[rank]
  }
}
