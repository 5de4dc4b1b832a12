import Raft

/// Bounds the waiting reads that one turn answers.
struct ReadBudget: Sendable {
  /// The token bucket of a simulated CPU, at the start of a turn. If it is set, a bundle waits until the bucket holds its time.
  /// One that overdrew it would hold up the following turns, and so the read indexes of a whole subtree.
  var cpu: (spare: TimeSpan, perRead: TimeSpan)?

  private let readsPerTurn: Int
  /// A bundle can overdraw it, which the next turns make up for.
  private var left: Int
  /// How long until a read that this turn had to leave can be answered.
  private var wait: TimeSpan?

  init(readsPerTurn: Int) { (self.readsPerTurn, left) = (readsPerTurn, readsPerTurn) }

  /// Whether this turn may answer a read that stands for `weight`. One that is rejected takes no time to execute.
  @inline(__always)
  mutating func admit(weight: Int, isServed: Bool) -> Bool {
    if isServed, let (spare, perRead) = cpu {
      let cost = perRead * Int64(weight)
      if cost > spare { wait = cost - spare } else { cpu?.spare = spare - cost }
      return cost <= spare
    }
    guard left > 0 else {
      wait = .zero
      return false
    }
    left -= weight
    return true
  }

  /// Ends a turn. If it left reads that were ready, returns how long until the next is due.
  @inline(__always)
  mutating func renew() -> TimeSpan? {
    left = (wait == nil ? 0 : min(left, 0)) + readsPerTurn
    return wait.take()
  }
}
