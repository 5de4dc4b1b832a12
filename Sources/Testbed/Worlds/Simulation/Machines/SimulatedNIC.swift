import Raft
import RaftBase
import RaftNetworkModel

/// A machine's NIC: messages leave it in the order of an ``RaftNetworkModel/InterfaceQueue``.
///
/// A message that departs within the ``horizon`` is handed to the network immediately, with its departure time, so an
/// idle NIC costs no event. All others queue here, so that urgent messages overtake them and a crash loses them.
struct SimulatedNIC {
  /// How far ahead messages are given to the network.
  let horizon: Int64
  /// In a weighted run, the backlog of ``work`` that delays nothing; otherwise zero.
  private let burst: TimeSpan
  private(set) var work = FluidWork()
  private let partBytes: Int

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

  /// A part that was counted before its departure.
  struct Departure: Sendable {
    var at: Instant
    /// For how many nanoseconds it occupies the NIC.
    var span: UInt32
    /// The size of the message that it completes, if any.
    var bytes: UInt32
    var content: SimulatedEvent.Content
    var site: SiteID
    var sender: UInt16
  }

  /// When the last message that was given to the network has left.
  var free = Instant.distantPast
  /// Whether a message is being transmitted that is handed to the network only when transmission ends.
  private(set) var isSending = false
  private var sending: Part?
  private var sendingSince = Instant.zero
  private var queue: InterfaceQueue<QueuedMessage>
  /// The bytes of queued replies to clients.
  private(set) var replyBytes = 0
  /// In order of departure; past departures are pruned periodically.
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

  // MARK: Queueing

  /// Queues a message that the CPU is done with at `ready`.
  mutating func add(_ message: consuming QueuedMessage, ready: Instant) {
    let (bytes, connection, isUrgent) = (message.bytes, message.target.slot, message.event.isUrgent)
    if message.event.answered != nil { replyBytes += bytes }
    queue.append(message, bytes: bytes, connection: connection, isUrgent: isUrgent, ready: ready)
  }

  /// Dequeues the next part to transmit.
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
  @inline(__always)
  func isBusy(at now: Instant) -> Bool { isSending || drainedAt > now }

  /// The bytes that wait, or only those ahead of a new message to `target`; and how long the work before them takes.
  @inline(__always)
  func backlog(to target: EndpointID?, at now: Instant) -> (bytes: Int, time: TimeSpan) {
    (queue.bytesAhead(on: target?.slot), isFluid ? max(.zero, max(now, work.end) - now - burst) : .zero)
  }

  /// When the NIC finishes the work that it has started.
  @inline(__always)
  var drainedAt: Instant { max(free, work.end) }

  /// Starts transmitting a part.
  mutating func begin(_ part: consuming Part, at start: Instant) {
    sending = part
    sendingSince = start
    isSending = true
  }

  /// Ends the transmission of the current part, and returns it.
  mutating func end() -> Part? {
    isSending = false
    defer { sending = nil }
    return sending
  }

  /// Drops all unsent messages at a crash. Returns the time already spent on the message being transmitted.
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
    // Amortises the pruning.
    if departures.count * 2 >= departures.capacity { departures.reserveCapacity(max(32, departures.capacity * 2)) }
  }

  /// Subtracts the messages that depart after `now` from the counters of a machine at a site, and adds the time already
  /// spent on the message being transmitted.
  func leaveOut(whatLeavesAfter now: Instant, of counters: inout MachineCounters, sender: Int, at site: SiteID) {
    for departure in departures.reversed() {
      let ahead = departure.at - now
      guard ahead > .zero else { break }
      counters.egressBusy = counters.egressBusy - min(ahead, TimeSpan(nanoseconds: Int64(departure.span)))
      guard Int(departure.sender) == sender else { continue }
      if departure.bytes > 0 { counters.messagesOut -= 1 }
      counters.countSent(-Int(departure.bytes), of: departure.content, from: site, to: departure.site)
    }
    if isSending { counters.egressBusy = counters.egressBusy + max(.zero, now - sendingSince) }
  }

  /// How many of the bytes counted for a site depart after `now`.
  func bytes(to site: SiteID, leavingAfter now: Instant) -> Int {
    departures.reversed().prefix { $0.at > now }.reduce(0) { $0 + ($1.site == site ? Int($1.bytes) : 0) }
  }
}
