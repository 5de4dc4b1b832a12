import Raft
import RaftBase
import RaftNetworkModel

/// A machine's NIC: messages leave it in the order of an ``RaftNetworkModel/InterfaceQueue``.
///
/// What leaves within the ``horizon`` is given to the network at once, with the time at which it leaves: an idle NIC costs
/// no event. Everything else waits here for its turn, so that urgent messages overtake it and a crash loses it.
struct SimulatedNIC {
  /// How far ahead messages are given to the network.
  let horizon: Int64
  /// In a weighted run, the backlog of ``work`` that delays nothing; otherwise zero.
  private let burst: TimeSpan
  private(set) var work = FluidWork()
  private let partBytes: Int

  /// A message that waits.
  struct QueuedMessage: Sendable {
    var event: SimulatedEvent
    var target: EndpointID
    /// The slot of the server that sends it.
    var sender: UInt16
    var bytes: Int
    /// See ``Simulation/sendingTag``.
    var traceTag = -1
  }

  typealias Part = InterfaceQueue<QueuedMessage>.Part

  /// A part that was counted before it has left.
  struct Departure: Sendable {
    var at: Instant
    /// For how many nanoseconds it occupies the NIC.
    var span: UInt32
    /// The size of the message that it completes, if any.
    var bytes: UInt32
    var site: SiteID
    var sender: UInt16
  }

  /// When the last message that was given to the network has left.
  var free = Instant.zero
  /// Whether a message leaves that the network is to get when it has left.
  private(set) var isSending = false
  private var sending: Part?
  private var sendingSince = Instant.zero
  private var queue: InterfaceQueue<QueuedMessage>
  /// The bytes of the replies to clients that wait.
  private(set) var replyBytes = 0
  /// In the order in which they leave; those that have left are forgotten now and then.
  private var departures: ContiguousArray<Departure> = []

  init(burst: TimeSpan, egress: Bandwidth?) {
    self.burst = burst
    // Larger steps save events, and delay urgent messages by less than the burst.
    horizon = max(1_000_000, burst.nanoseconds / 2)
    let step = Int(Double(egress?.bitsPerSecond ?? 0) / 8 * burst.seconds / 4)
    partBytes = min(max(step, InterfaceQueue<QueuedMessage>.partBytes), InterfaceQueue<QueuedMessage>.connectionQuota)
    queue = InterfaceQueue(partBytes: partBytes)
  }

  // MARK: Timing

  @inline(__always)
  var isFluid: Bool { burst > .zero }

  /// When the next message would have left, if it occupies the NIC for `span` nanoseconds and stands for `weight`.
  @inline(__always)
  func departure(ready: Instant, span: Int64, weight: Int) -> Instant {
    guard isFluid else { return max(ready, free) + .nanoseconds(span) }
    return max(
      max(ready, free) + .nanoseconds(span / Int64(weight)), work.end(adding: .nanoseconds(span), at: ready) - burst)
  }

  /// Commits to the departure of the next message.
  @inline(__always)
  mutating func addWork(ready: Instant, span: Int64) {
    if isFluid { work.add(.nanoseconds(span), at: ready) }
  }

  // MARK: Waiting

  /// Queues a message that the CPU is done with at `ready`.
  mutating func add(_ message: consuming QueuedMessage, ready: Instant) {
    let (bytes, connection, isUrgent) = (message.bytes, message.target.slot, message.event.isUrgent)
    if message.event.answered != nil { replyBytes += bytes }
    queue.append(message, bytes: bytes, connection: connection, isUrgent: isUrgent, ready: ready)
  }

  /// Takes out the part that leaves next.
  mutating func next() -> Part? {
    let part = queue.popNext(after: free)
    if part?.payload?.event.answered != nil { replyBytes -= part?.payload?.bytes ?? 0 }
    return part
  }

  /// The messages that the network does not have yet.
  var waitingEvents: [SimulatedEvent] {
    var events = sending?.payload.map { [$0.event] } ?? []
    var rest = queue
    while let part = rest.popNext(after: free) {
      if let message = part.payload { events.append(message.event) }
    }
    return events
  }

  /// Whether anything waits for the NIC, or is leaving it.
  func isBusy(at now: Instant) -> Bool { isSending || drainedAt > now }

  /// When the NIC is done with what it has begun.
  var drainedAt: Instant { max(free, work.end) }

  /// A part begins to leave.
  mutating func begin(_ part: consuming Part, at start: Instant) {
    sending = part
    sendingSince = start
    isSending = true
  }

  /// The part that began to leave has left.
  mutating func end() -> Part? {
    isSending = false
    defer { sending = nil }
    return sending
  }

  /// The machine crashes: what has not left is lost. For how long the NIC had worked on the message that was leaving.
  mutating func crash(at now: Instant) -> TimeSpan {
    let worked = isSending ? max(.zero, now - sendingSince) : .zero
    _ = end()
    queue = InterfaceQueue(partBytes: partBytes)
    replyBytes = 0
    return worked
  }

  // MARK: Counting

  /// Remembers a message that leaves later than now.
  @inline(__always)
  mutating func recordDeparture(_ departure: Departure, at now: Instant) {
    if departures.count == departures.capacity { forgetWhatLeft(by: now) }
    departures.append(departure)
  }

  @inline(never)
  private mutating func forgetWhatLeft(by now: Instant) {
    departures.removeFirst(departures.firstIndex { $0.at > now } ?? departures.count)
    // So that this is not done for every message.
    if departures.count * 2 >= departures.capacity { departures.reserveCapacity(max(32, departures.capacity * 2)) }
  }

  /// Takes what leaves after a moment out of what was counted for a machine at a site, and adds the time for which the NIC
  /// has worked on the message that is leaving.
  func leaveOut(whatLeavesAfter now: Instant, of counters: inout MachineCounters, sender: Int, at site: SiteID) {
    for departure in departures.reversed() {
      let ahead = departure.at - now
      guard ahead > .zero else { break }
      counters.egressBusy = counters.egressBusy - min(ahead, TimeSpan(nanoseconds: Int64(departure.span)))
      guard Int(departure.sender) == sender else { continue }
      if departure.bytes > 0 { counters.messagesOut -= 1 }
      counters.bytesOut -= Int(departure.bytes)
      if departure.site == site {
        counters.localBytesOut -= Int(departure.bytes)
      } else {
        counters.wanBytesOut -= Int(departure.bytes)
      }
    }
    if isSending { counters.egressBusy = counters.egressBusy + max(.zero, now - sendingSince) }
  }

  /// How many bytes for a site leave after a moment, of those that were counted.
  func bytes(to site: SiteID, leavingAfter now: Instant) -> Int {
    departures.reversed().prefix { $0.at > now }.reduce(0) { $0 + ($1.site == site ? Int($1.bytes) : 0) }
  }
}

extension SimulatedEvent {
  /// Whether it goes before others that wait for a NIC or a congestion window.
  var isUrgent: Bool {
    if case .deliver(let envelope, _, _) = self { envelope.message.isUrgent } else { false }
  }
}
