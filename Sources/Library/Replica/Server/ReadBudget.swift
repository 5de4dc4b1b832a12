/// Bounds the waiting reads that one turn executes. A read of several keys counts for each.
///
/// In a weighted simulation, a bundle is answered with the first of its reads. The others use up the following turns, which
/// are therefore as long as with separate reads, and delay a read index as much at each level of a feed tree.
struct ReadBudget: Sendable {
  private let readsPerTurn: Int
  /// A bundle or a scan can overdraw it, which the next turns make up for. A scan's overdraft lapses if no read waits.
  private var left: Int
  /// Reads whose bundle has been answered, and that no finished turn has executed.
  private var unexecuted = 0
  private var hasDeferred = false

  init(readsPerTurn: Int) { (self.readsPerTurn, left) = (readsPerTurn, readsPerTurn) }

  /// Whether this turn may answer a read that stands for `weight`. One that is rejected takes no time to execute.
  @inline(__always)
  mutating func admit(weight: Int, keys: Int, isServed: Bool) -> Bool {
    guard left > 0 else {
      hasDeferred = true
      return false
    }
    left -= isServed ? weight * keys : weight
    if isServed { unexecuted += (weight - 1) * keys }
    return true
  }

  var isSpent: Bool { left <= 0 }

  /// The further turns that these reads and the overdraft take.
  func turns(for reads: Int) -> Double { Double(reads - left) / Double(readsPerTurn) }

  /// Ends a turn, and returns whether another is due. Adds the reads that it executed beyond the first of each bundle.
  @inline(__always)
  mutating func renew(counting bundledReads: inout Int) -> Bool {
    let overdraft = max(0, -left)
    bundledReads += max(0, unexecuted - overdraft)
    unexecuted = min(unexecuted, overdraft)
    left = readsPerTurn - (hasDeferred ? overdraft : unexecuted)
    return exchange(&hasDeferred, with: false) || unexecuted > 0
  }
}
