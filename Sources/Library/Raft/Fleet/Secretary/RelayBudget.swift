/// A secretary takes over another one's followers only with its spare capacity (rule L11 of `docs/internals/library/elastic.md`).
///
/// Otherwise all of its followers would slow down together, and commits with them. It tries, and while its interface stays busy it
/// offers to serve one follower less each second. The leader serves those directly, as far as its own capacity allows.
struct RelayBudget: Sendable {
  /// An interface that is never idle for this long is saturated.
  private static var saturatedAfter: TimeSpan { .seconds(1) }
  /// For how long additional followers are watched, and over which spare capacity is measured.
  private static var periodLength: TimeSpan { .seconds(5) }
  /// The limit is raised once another copy would leave the interface below this utilisation.
  private static var highestUtilisation: Double { 0.9 }

  /// The start of a measurement of the host's egress.
  private struct Mark: Sendable {
    let time: Instant
    let bytesSent: Int

    /// In bytes per second.
    func rate(until end: Mark) -> Double { Double(end.bytesSent - bytesSent) / (end.time - time).seconds }
  }

  /// The most followers that it can afford, the rate that saturated its interface, and the start of the current period.
  private var saturation: (limit: Int, rate: Double, period: Mark)?
  private var busySince: Mark?
  /// By slot: whether the current assignment has had entries for the member. Those that lag get batches of their own.
  private var isServed: ContiguousArray<Bool> = []
  /// Their number, and the number that it served before it took over others.
  private var followers = 0
  private var proven = 0
  private var probationEnd = Instant(nanoseconds: .min)

  var limit: Int? { saturation?.limit }

  /// Whether ``update(_:at:)`` is needed in every turn.
  func isWatching(at now: Instant) -> Bool { saturation != nil || now < probationEnd }

  mutating func beginAssignment(at now: Instant) {
    if !isWatching(at: now) { (proven, busySince) = (followers > 0 ? followers : proven, nil) }
    isServed.removeAll(keepingCapacity: true)
    followers = 0
  }

  @inline(__always)
  mutating func recordSent(to member: NodeID, at now: Instant) {
    if member.slot >= isServed.count || !isServed[member.slot] { addFollower(member.slot, at: now) }
  }

  private mutating func addFollower(_ slot: Int, at now: Instant) {
    guard slot <= NodeID.largest.slot else { return }
    isServed += repeatElement(false, count: max(0, slot + 1 - isServed.count))
    isServed[slot] = true
    followers += 1
    if proven > 0, followers > proven { probationEnd = now + Self.periodLength }
  }

  /// Returns whether the limit has changed.
  mutating func update(_ egress: EgressStatus, at now: Instant) -> Bool {
    let (before, mark) = (limit, Mark(time: now, bytesSent: egress.bytesSent))
    busySince = egress.isBusy ? busySince ?? mark : nil
    if let start = busySince, now - start.time >= Self.saturatedAfter, followers > proven {
      (saturation, busySince) = ((followers - 1, start.rate(until: mark), mark), mark)
    } else if let (limit, rate, period) = saturation, now - period.time >= Self.periodLength {
      let fitsAnother = period.rate(until: mark) * Double(limit + 1) / Double(limit) < rate * Self.highestUtilisation
      // A limit that is not reached has no use.
      saturation = followers < limit ? nil : (fitsAnother ? limit + 1 : limit, rate, mark)
    }
    return limit != before
  }
}
