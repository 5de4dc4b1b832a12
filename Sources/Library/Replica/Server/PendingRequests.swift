import DequeModule
import Raft

/// The commands in the leader's log whose clients await a reply, in log order.
struct PendingWrites: Sendable {
  struct Waiting: Sendable {
    var position: LogPosition
    var admitted: Instant
    var address: ClientAddress
    var client: ClientID
    var sequence: SequenceNumber
    /// How many writes it stands for.
    var weight = 1
  }

  /// This many writes are always admitted: a few large or slow ones are not overload.
  static let leastLimit = 32

  /// Clients retry only after a timeout, so most writes commit before they need to be indexed.
  private static var earliestRetry: TimeSpan { .milliseconds(500) }

  private struct Command: Hashable {
    var client: ClientID
    var sequence: SequenceNumber
  }

  private var waiting = Deque<Waiting>()
  /// How many writes have left the queue, and how many of those in it are indexed.
  private var removed = 0
  private var indexed = 0
  /// The ordinal of each indexed write, counting those that have left.
  private var ordinals: [Command: Int] = [:]
  private let maximumQueueing: TimeSpan?
  private var admission: ConcurrencyLimit
  /// The pending writes, with their weights.
  private(set) var count = 0

  init(maximumQueueing: TimeSpan?) {
    self.maximumQueueing = maximumQueueing
    admission = ConcurrencyLimit(target: maximumQueueing ?? .zero, floor: Self.leastLimit)
  }

  /// The retry delay for a write that cannot be admitted now, long enough for half of the queue to drain; nil if it is
  /// admitted. The limit learns only from commits, so `queueing` stops a surge that is yet to commit.
  @inline(__always)
  func retryHint(queueing: TimeSpan) -> TimeSpan? {
    guard count >= Self.leastLimit, let maximumQueueing else { return nil }
    return count >= admission.limit || queueing > maximumQueueing ? maximumQueueing / 2 : nil
  }

  /// Records the commit of a write that was just removed.
  @inline(__always)
  mutating func recordCommit(of write: Waiting, queueing: TimeSpan, at now: Instant) {
    guard maximumQueueing != nil else { return }
    admission.record(
      .init(sent: write.admitted, queueing: queueing, inFlight: count + write.weight, weight: write.weight), at: now)
  }

  /// A limit does not apply to a later term.
  mutating func resetAdmission() { admission.lift() }

  mutating func append(_ entry: Waiting) {
    count += entry.weight
    waiting.append(entry)
  }

  /// If a command already waits for its entry, sends its reply to `address` instead, and returns true. A second entry would
  /// lengthen the queue that made the first attempt time out.
  @inline(__always)
  mutating func attachRetry(
    _ client: ClientID, _ sequence: SequenceNumber, from address: ClientAddress, at now: Instant
  )
    -> Bool
  {
    guard let oldest = waiting.first, now - oldest.admitted >= Self.earliestRetry, client != .sessionless else {
      return false
    }
    indexOldWrites(at: now)
    guard let ordinal = ordinals[Command(client: client, sequence: sequence)] else { return false }
    waiting[ordinal - removed].address = address
    return true
  }

  @inline(never)
  private mutating func indexOldWrites(at now: Instant) {
    while indexed < waiting.count, now - waiting[indexed].admitted >= Self.earliestRetry {
      ordinals[Command(client: waiting[indexed].client, sequence: waiting[indexed].sequence)] = removed + indexed
      indexed += 1
    }
  }

  /// A pending write at or before `index`.
  mutating func popFirst(through index: LogIndex) -> Waiting? {
    guard let first = waiting.first, first.position.index <= index else { return nil }
    count -= first.weight
    removed += 1
    if indexed > 0 {
      indexed -= 1
      ordinals[Command(client: first.client, sequence: first.sequence)] = nil
    }
    return waiting.removeFirst()
  }

  mutating func popFirst() -> Waiting? { popFirst(through: LogIndex(.max)) }
}

/// How the wait of a linearizable read ends.
enum ReadVerdict: Sendable {
  case served
  /// It has no read index, or that was not applied in time. Another server may do better.
  case refused
  /// It timed out waiting only for the CPU. A redirect would pass the overload on to the leader.
  case shed
}

/// Linearizable reads in batches, each of which waits for one read index and then for that index to be applied.
struct PendingReads<Query: Sendable>: Sendable {
  struct Waiting: Sendable {
    var address: ClientAddress
    var client: ClientID
    var sequence: SequenceNumber
    var query: Query
    /// How many reads it stands for.
    var weight = 1
  }

  enum State: Sendable {
    case asked
    case confirmed(LogIndex)
    case refused
    case shed
  }

  struct Batch: Sendable {
    var count: Int
    var asked: Instant
    var deadline: Instant
    var state: State
  }

  private var reads = Deque<Waiting>()
  private var batches = Deque<Batch>()
  /// The ID of the next request.
  private(set) var nextID: ReadID
  /// The state that serves reads reflects every operation that completed before this time.
  private var freshAsOf: Instant?
  /// The reads that wait, with their weights.
  private(set) var load = 0
  /// The newest reads, which belong to no batch yet.
  private(set) var unasked = 0
  /// Whether a bounded read was served with a proof of freshness that should be renewed.
  private var wantsRenewal = false

  /// Set by a weighted simulation while separate reads would cause a request in every interval. Bundles then wait for that timer.
  var assumesSteadyReads = false
  private var lastAsked = Instant.zero
  private var assumedTick: Instant?

  var budget: ReadBudget

  /// Batch IDs begin at `firstID`, which differs between starts so that stale responses match no batch.
  init(firstID: UInt64, readsPerTurn: Int = .max) {
    nextID = ReadID(firstID)
    budget = ReadBudget(readsPerTurn: readsPerTurn)
  }

  var count: Int { reads.count }

  /// Whether a ReadIndex request is to be sent.
  var needsIndex: Bool { unasked > 0 || wantsRenewal }

  /// When the oldest batch times out.
  var deadline: Instant { batches.first?.deadline ?? .distantFuture }

  mutating func append(_ read: Waiting) {
    load += read.weight
    reads.append(read)
    unasked += 1
  }

  /// Inserts reads ahead of the others. Requires that no batch has any.
  mutating func prepend(_ earlier: [Waiting]) {
    load = earlier.reduce(load) { $0 + $1.weight }
    reads.prepend(contentsOf: earlier)
    unasked += earlier.count
  }

  /// Cancels all ReadIndex requests. The caller then removes all reads.
  mutating func cancelBatches() {
    batches.removeAll(keepingCapacity: true)
    unasked = 0
  }

  /// When the next request may be sent: immediately, unless the previous one is in flight.
  mutating func earliestRequest(interval: TimeSpan, at now: Instant) -> Instant {
    guard assumesSteadyReads else { return newestUnanswered.map { $0 + interval } ?? now }
    let ticks = max(1, ((now - lastAsked).nanoseconds + interval.nanoseconds - 1) / interval.nanoseconds)
    assumedTick = assumedTick ?? lastAsked + interval * ticks
    return assumedTick!
  }

  /// Batches the new reads, if any, and returns the ID for their ReadIndex request. The index also serves all batches that have
  /// none yet.
  mutating func ask(at now: Instant, deadline: Instant) -> ReadID {
    let id = nextID
    nextID.rawValue += 1
    (lastAsked, assumedTick, wantsRenewal) = (now, nil, false)
    batches.append(Batch(count: unasked, asked: now, deadline: deadline, state: .asked))
    unasked = 0
    return id
  }

  mutating func recordOutcome(_ outcome: ReadOutcome) {
    // The batches have the most recently assigned IDs, in order.
    let age = nextID.rawValue &- outcome.id.rawValue
    guard age >= 1, age <= batches.count else { return }
    let place = batches.count - Int(age)
    guard case .asked = batches[place].state else { return }
    batches[place].state = outcome.index.map { .confirmed($0) } ?? .refused
    guard let index = outcome.index else { return }
    // The index was requested after the earlier reads arrived, so it holds for them too. Their own reply may be lost, or a rejection.
    for earlier in (0..<place).reversed() {
      switch batches[earlier].state {
      case .confirmed, .shed: return
      case .asked, .refused: batches[earlier].state = .confirmed(index)
      }
    }
  }

  /// Fails the batches that timed out, and returns whether any was waiting for its read index or for it to be applied.
  mutating func expire(at now: Instant, applied: LogIndex) -> Bool {
    var hasExpired = false
    for place in batches.indices {
      guard batches[place].deadline <= now else { break }
      switch batches[place].state {
      // The rejections of a backlog take several turns, but it has timed out only once.
      case .refused, .shed: continue
      case .confirmed(let index) where index <= applied: batches[place].state = .shed
      case .asked, .confirmed: (batches[place].state, hasExpired) = (.refused, true)
      }
    }
    return hasExpired
  }

  /// The read index of the oldest batch, if it has one.
  var oldestIndex: LogIndex? { if case .confirmed(let index) = batches.first?.state { index } else { nil } }

  /// When the newest batch asked for its index, if it is still waiting for it.
  var newestUnanswered: Instant? {
    guard let last = batches.last, case .asked = last.state else { return nil }
    return last.asked
  }

  /// Whether a read may be served without its own read index: a local read, or a bounded read if the state is known to
  /// be fresh enough.
  ///
  /// Bounded reads renew that knowledge after a quarter of the bound, so none waits while a read index takes less than the rest.
  mutating func mayServeAtOnce(
    _ consistency: ReadConsistency, boundedAge: TimeSpan, renews: Bool = true, at now: Instant
  ) -> Bool {
    guard consistency == .bounded else { return consistency == .local }
    guard let freshAsOf, now < freshAsOf + boundedAge else { return false }
    if renews, now >= max(freshAsOf, lastAsked) + boundedAge / 4 { wantsRenewal = true }
    return true
  }

  mutating func recordFreshness(asOf time: Instant) { freshAsOf = max(freshAsOf ?? time, time) }

  /// Fails every batch without an index: the leader that was asked is gone.
  mutating func refuseAll() {
    for place in batches.indices {
      if case .asked = batches[place].state { batches[place].state = .refused }
    }
  }

  /// How many more turns the reads take that wait only for the CPU. Call it before the budget is renewed.
  @inline(__always)
  func turnsLeft(applied: LogIndex) -> Double {
    guard budget.isSpent else { return 0 }
    var ready = 0
    for batch in batches {
      guard case .confirmed(let index) = batch.state, index <= applied else { break }
      ready += batch.count
    }
    return budget.turns(for: ready * load / max(1, reads.count))
  }

  /// A cheap check of whether ``endReadyBatch(applied:additionalKeys:)`` may return a batch; most turns have none.
  @inline(__always)
  var mayHaveReady: Bool {
    switch batches.first?.state {
    case .asked, nil: false
    case .confirmed, .refused, .shed: true
    }
  }

  /// Removes the reads of the next batch that is ready, as far as the turn's budget allows, and returns their number and
  /// verdict. The caller takes each read with ``removeFirst()``.
  mutating func endReadyBatch(applied: LogIndex, additionalKeys: (Query) -> Int) -> (count: Int, verdict: ReadVerdict)?
  {
    guard let first = batches.first else { return nil }
    let verdict: ReadVerdict
    switch first.state {
    case .asked: return nil
    case .refused: verdict = .refused
    case .shed: verdict = .shed
    case .confirmed(let index):
      guard index <= applied else { return nil }
      verdict = .served
      recordFreshness(asOf: first.asked)
    }
    let isServed = verdict == .served
    var count = 0
    while count < first.count,
      budget.admit(weight: reads[count].weight, keys: 1 + additionalKeys(reads[count].query), isServed: isServed)
    { count += 1 }
    if count == 0, first.count > 0 { return nil }
    if count < first.count { batches[0].count -= count } else { batches.removeFirst() }
    return (count, verdict)
  }

  /// The read that has waited longest.
  @inline(__always)
  mutating func removeFirst() -> Waiting {
    let read = reads.removeFirst()
    load -= read.weight
    return read
  }
}
