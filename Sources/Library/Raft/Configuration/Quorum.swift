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

  /// The voters of one half, and the sizes of their quorums.
  private struct Half: Sendable {
    let slots: ContiguousArray<Int>
    var commit: Int
    var election: Int

    init(_ voters: [NodeID], _ quorum: CommitQuorum) {
      slots = ContiguousArray(voters.map(\.slot))
      (commit, election) = (quorum.size(.commit, of: voters.count), quorum.size(.election, of: voters.count))
    }

    @inline(__always)
    func size(_ kind: Kind) -> Int { kind == .commit ? commit : kind == .election ? election : max(commit, election) }
  }

  private var new: Half
  private var old: Half

  init(_ configuration: Configuration) {
    new = Half(configuration.voters, configuration.commitQuorum)
    old = Half(configuration.outgoing, configuration.outgoingCommitQuorum)
  }

  #if Mutants
    /// Gives one kind of quorum a wrong size, given the number of voters.
    mutating func resize(_ kind: Kind, to size: (Int) -> Int) {
      let sizes = (size(new.slots.count), size(old.slots.count))
      if kind == .commit { (new.commit, old.commit) = sizes } else { (new.election, old.election) = sizes }
    }
  #endif

  var incoming: ContiguousArray<Int> { new.slots }
  var outgoing: ContiguousArray<Int> { old.slots }
  var isJoint: Bool { !outgoing.isEmpty }

  func contains(_ slot: Int) -> Bool { incoming.contains(slot) || outgoing.contains(slot) }

  /// How many of the incoming voters form a quorum.
  @inline(__always)
  func size(_ kind: Kind) -> Int { new.size(kind) }

  /// Whether the voters that satisfy a predicate include a quorum.
  func isMet(_ kind: Kind, by holds: (Int) -> Bool) -> Bool {
    func isMet(in half: Half) -> Bool { half.slots.isEmpty || half.slots.count(where: holds) >= half.size(kind) }
    return isMet(in: new) && isMet(in: old)
  }

  /// The result of an election so far, given each voter's ballot.
  ///
  /// A provisional voter may have lost an entry, so it cannot stand for its commit quorums. If all voters agree, none has to.
  func outcome(_ ballot: (Int) -> Ballot) -> QuorumTable.Vote {
    func wins(withMissing isOpen: Bool) -> Bool {
      func grants(_ slot: Int) -> Bool { ballot(slot) == .granted || isOpen && ballot(slot) == .missing }
      func agrees(_ slot: Int) -> Bool { grants(slot) || ballot(slot) == .provisional }
      return isMet(.election, by: grants) || incoming.allSatisfy(agrees) && outgoing.allSatisfy(agrees)
    }
    return wins(withMissing: false) ? .won : wins(withMissing: true) ? .pending : .lost
  }

  /// The largest value that a quorum has reached, given every voter's value. Match indices yield the commit index,
  /// acknowledged rounds the confirmed round, and contact times the last contact with a quorum.
  @inline(__always)
  func reached(_ kind: Kind, _ value: (Int) -> UInt64) -> UInt64 {
    let first = reached(by: new.size(kind), of: new.slots, value)
    return isJoint ? min(first, reached(by: old.size(kind), of: old.slots, value)) : first
  }

  @inline(__always)
  private func reached(by size: Int, of voters: ContiguousArray<Int>, _ value: (Int) -> UInt64) -> UInt64 {
    // An empty half agrees with everything; only a node that knows no configuration at all sees one.
    guard !voters.isEmpty else { return .max }
    let rank = voters.count - size
    return withUnsafeTemporaryAllocation(of: UInt64.self, capacity: voters.count) { values in
      for place in 0..<voters.count { values.initializeElement(at: place, to: value(voters[place])) }
      return values.select(rank: rank)
    }
  }
}

/// A voter's response to a candidate.
enum Ballot: UInt8, Sendable {
  case missing, granted, refused
  /// Granted by a voter that ``RaftNode/isProvisional``.
  case provisional

  init(isGranted: Bool, isProvisional: Bool) { self = !isGranted ? .refused : isProvisional ? .provisional : .granted }
}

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
