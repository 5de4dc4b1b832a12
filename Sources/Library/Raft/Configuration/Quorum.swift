/// The voters of one configuration as slots, so that counting needs no lookups.
///
/// In a joint configuration every decision needs both halves (Raft thesis, 4.3).
struct Quorum: Sendable {
  private(set) var incoming: ContiguousArray<Int> = []
  private(set) var outgoing: ContiguousArray<Int> = []
  #if Mutants
    /// Whether half of the voters count as a majority (``Mutant/commitsOnHalf``).
    var takesHalfForMajority = false
  #endif

  /// The result of an election so far.
  enum Outcome: Sendable { case won, lost, pending }

  init(_ configuration: Configuration) {
    incoming = ContiguousArray(configuration.voters.map(\.slot))
    outgoing = ContiguousArray(configuration.outgoing.map(\.slot))
  }

  var isJoint: Bool { !outgoing.isEmpty }

  /// How many of the incoming voters make a majority.
  var majority: Int { incoming.count.majority }

  /// The largest value that a quorum has reached, given every voter's value. Match indices yield the commit index,
  /// acknowledged rounds the confirmed round, and contact times the last contact with a quorum.
  @inline(__always)
  func reached(_ value: (Int) -> UInt64) -> UInt64 {
    let first = reached(incoming, value)
    return isJoint ? min(first, reached(outgoing, value)) : first
  }

  @inline(__always)
  private func reached(_ voters: ContiguousArray<Int>, _ value: (Int) -> UInt64) -> UInt64 {
    // An empty half agrees with everything; only a node that knows no configuration at all sees one.
    guard !voters.isEmpty else { return .max }
    var rank = voters.count - voters.count.majority
    #if Mutants
      if takesHalfForMajority { rank = voters.count / 2 }
    #endif
    return withUnsafeTemporaryAllocation(of: UInt64.self, capacity: voters.count) { values in
      for place in 0..<voters.count { values.initializeElement(at: place, to: value(voters[place])) }
      return values.select(rank: rank)
    }
  }

  /// The result of an election so far, given each voter's ballot.
  func outcome(_ ballot: (Int) -> Ballot) -> Outcome {
    let first = outcome(incoming, ballot)
    if !isJoint || first == .lost { return first }
    let second = outcome(outgoing, ballot)
    if second == .lost { return .lost }
    return first == .won && second == .won ? .won : .pending
  }

  private func outcome(_ voters: ContiguousArray<Int>, _ ballot: (Int) -> Ballot) -> Outcome {
    var granted = 0
    var missing = 0
    for slot in voters {
      switch ballot(slot) {
      case .granted: granted += 1
      case .missing: missing += 1
      case .refused: break
      }
    }
    let majority = voters.count.majority
    if voters.isEmpty || granted >= majority { return .won }
    return granted + missing >= majority ? .pending : .lost
  }
}

extension Int {
  /// The smallest majority of this many voters.
  @inlinable
  package var majority: Int { self / 2 + 1 }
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
