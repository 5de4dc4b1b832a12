import DequeModule
import Raft
import RaftNetworkModel

/// A machine's CPU, and the messages that wait for it.
///
/// A server works in turns, like an event loop on real sockets: it reads a bounded batch of inputs, ends the turn, and
/// sends its output. A turn starts when the CPU is free and input is waiting. The server sees all of the inputs once
/// their service times have passed. Execution and sending then occupy the CPU, and each message leaves when the CPU is
/// done with it. Input that arrives meanwhile waits for the next turn. So an idle server handles each message
/// separately, and a busy one batches. With service times of zero nothing waits.
///
/// In a weighted run, all operations of a bundle count as ``FluidWork``. A turn takes the time of one of them, and of those that
/// it would also handle if they arrived separately.
struct SimulatedCPU {
  /// A waiting message.
  private struct Input {
    /// Its slot in the event queue's slab.
    var place: UInt32
    var bytes: UInt32
    /// When it arrived; for one that overtook others, when the first of those did.
    var since: Instant
    /// How many messages it stands for.
    var count: UInt32
    var hasOvertaken = false
  }

  /// Urgent messages overtake what has waited this long. A real node polls all sockets in each turn, so its peers never wait
  /// behind a backlog of clients.
  private static var overtakingDelay: TimeSpan { .milliseconds(50) }

  /// Only in weighted runs.
  var turns = TurnModel()
  /// When it becomes free; it is continuously busy until then.
  private(set) var free = Instant.distantPast
  /// When the scheduled turn ends; nil if none is scheduled.
  private(set) var turnEnd: Instant?
  /// When it last stopped.
  private(set) var stoppedAt = Instant.zero
  private var inbox = Deque<Input>()
  /// How many messages an inbox that is not empty stands for.
  private var inboxLoad = 0
  /// How many inputs the present turn has yet to take.
  private var turnSize = 0
  /// The work that remained when it stopped.
  private var workLeft = TimeSpan.zero
  /// When its last pause ended. Waiting during a pause is not overload.
  private var resumedAt = Instant.distantPast
  /// When the last turn took its inputs, and the longest that one of them had waited.
  private var lastTurn = (at: Instant.distantPast, waited: TimeSpan.zero)
  /// Includes work that is booked but not yet done.
  private var busy = TimeSpan.zero
  private var slack = TimeSpan.zero
  /// How far work may run ahead in a weighted run; zero in others.
  private let burst: TimeSpan

  init(burst: TimeSpan) { self.burst = burst }

  @inline(__always) var isInTurn: Bool { turnEnd != nil }
  @inline(__always) var hasInput: Bool { !inbox.isEmpty }

  /// Whether a message would have nothing ahead of it.
  @inline(__always)
  func isIdle(at now: Instant) -> Bool { free <= now && !hasInput && !isInTurn }

  /// See ``MachineCounters/cpuBusy`` and ``MachineCounters/cpuSlack``. Work counts only once it is done.
  func load(by now: Instant) -> (busy: TimeSpan, slack: TimeSpan) {
    guard burst > .zero else { return (busy - max(.zero, free - now), self.slack) }
    let slack = turns.slack(by: now)
    return (turns.work.busy(by: now) + slack, slack)
  }

  // MARK: The inbox

  /// Queues the message in a slot of the event queue's slab; false if the inbox is full.
  @inline(__always)
  mutating func enqueue(_ place: Int, bytes: UInt32, count: Int, at now: Instant, isUrgent: () -> Bool) -> Bool {
    if inbox.isEmpty { inboxLoad = 0 }
    guard inboxLoad < Simulation.inboxLimit else { return false }
    inboxLoad += count
    let input = Input(
      place: UInt32(truncatingIfNeeded: place), bytes: bytes, since: now, count: UInt32(truncatingIfNeeded: count))
    if let oldest = inbox.first, now - oldest.since > Self.overtakingDelay, isUrgent() {
      insertAheadOfBacklog(input)
    } else {
      inbox.append(input)
    }
    return true
  }

  /// Queues an urgent message behind the current turn and earlier urgent messages.
  private mutating func insertAheadOfBacklog(_ input: consuming Input) {
    var index = turnSize
    while index < inbox.count, inbox[index].hasOvertaken { index += 1 }
    guard index < inbox.count else { return inbox.append(input) }
    input.since = inbox[index].since
    input.hasOvertaken = true
    inbox.insert(input, at: index)
  }

  /// Empties the inbox, and returns the slots of its messages.
  mutating func discardInputs() -> [Int] { exchange(&inbox, with: []).map { Int($0.place) } }

  // MARK: Turns

  /// Takes at most `limit` inputs for the next turn, and returns when the server sees them.
  @inline(__always)
  mutating func beginTurn(limit: Int, _ times: ServiceTimes, at now: Instant) -> Instant {
    turnSize = min(inbox.count, limit)
    var service: Int64 = 0
    if !times.hasInstantCPU {
      service = times.perTurn
      for index in 0..<turnSize { service += times.cpu(bytes: Int(inbox[index].bytes)) }
    }
    slack = slack + times.slack(inputs: turnSize)
    occupy(until: max(now, free) + .nanoseconds(service), at: now)
    return free
  }

  /// The same for bundles. `timeOfOthers` says how long the other messages of one prolong the turn.
  @inline(__always)
  mutating func beginWeightedTurn(
    limit: Int, _ times: ServiceTimes, at now: Instant,
    timeOfOthers: (_ place: Int, _ count: Int, _ each: Int64) -> Int64
  ) -> Instant {
    var (inputs, latency, work) = (0, times.perTurn, Int64(0))
    turnSize = 0
    while turnSize < inbox.count, inputs < limit {
      let input = inbox[turnSize]
      let single = times.cpu(bytes: Int(input.bytes / input.count))
      latency += single + timeOfOthers(Int(input.place), Int(input.count), single)
      work += single * Int64(input.count)
      inputs += Int(input.count)
      turnSize += 1
    }
    turns.addWork(.nanoseconds(times.perBatchSlot * Int64(inputs)), at: now)
    return charge(latency: latency, work: work, at: now)
  }

  @inline(__always) mutating func scheduleTurn(until end: Instant) { turnEnd = end }
  @inline(__always) mutating func endScheduledTurn() { turnEnd = nil }

  /// The next message of the present turn, and how long it has waited.
  @inline(__always)
  mutating func nextInput(at now: Instant) -> (place: Int, waited: TimeSpan)? {
    guard turnSize > 0, let input = inbox.popFirst() else {
      turnSize = 0
      return nil
    }
    turnSize -= 1
    inboxLoad -= Int(input.count)
    let waited = now - max(input.since, resumedAt)
    if lastTurn.at != now { lastTurn = (now, waited) }
    return (Int(input.place), waited)
  }

  /// The time from the arrival of the present turn's first input until the CPU is done with the turn at `end`.
  @inline(__always)
  func delay(until end: Instant, at now: Instant) -> TimeSpan {
    (lastTurn.at == now ? lastTurn.waited : .zero) + (end - now)
  }

  /// Books the time from when it is next free.
  @inline(__always)
  mutating func occupy(until end: Instant, at now: Instant) {
    busy = busy + (end - max(now, free))
    free = end
  }

  /// Books the `work` of a bundle, which delays what follows only by `latency`. Returns when the CPU is free again.
  @discardableResult
  mutating func charge(latency: Int64, work: Int64, at now: Instant) -> Instant {
    turns.tally.variableCPU += work
    turns.addWork(.nanoseconds(work), at: now)
    free = max(max(now, free) + .nanoseconds(latency), turns.work.end - burst)
    return free
  }

  // MARK: Faults

  /// Stops in the middle of its work.
  mutating func pause(at now: Instant) {
    turns.stop(at: now)
    stoppedAt = now
    workLeft = max(.zero, free - now)
    busy = busy - workLeft
    free = min(free, now)
  }

  /// Continues its work. A scheduled turn ends later by the length of the pause.
  mutating func resume(at now: Instant) {
    busy = busy + workLeft
    free = now + workLeft
    resumedAt = now
    turnEnd = turnEnd.map { $0 + (now - stoppedAt) }
  }

  /// Drops its work, and returns the slots of the waiting messages.
  mutating func crash(at now: Instant) -> [Int] {
    pause(at: now)
    turnEnd = nil
    turnSize = 0
    return discardInputs()
  }
}
