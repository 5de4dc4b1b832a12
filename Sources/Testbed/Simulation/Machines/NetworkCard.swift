import DequeModule
import Raft
import RaftBase
import RaftNetworkModel

/// A machine's network card: messages leave it one after the other, urgent ones before all others that wait. A message that
/// has begun to leave is not interrupted.
///
/// What leaves within the ``horizon`` is given to the network at once, with the time at which it leaves: an idle card costs
/// no event. Everything else waits here for its turn, so that urgent messages overtake it and a crash loses it.
struct NetworkCard {
  /// How far ahead messages are given to the network.
  static var horizon: Int64 { 1_000_000 }

  /// A message that waits.
  struct QueuedMessage: Sendable {
    var event: SimulatedEvent
    var target: EndpointID
    var bytes: Int
    /// When the CPU is done with it.
    var ready: Instant
    /// See ``Simulation/sendingTag``.
    var traceTag = -1
  }

  /// A message that was given to the network before it has left.
  struct Departure: Sendable {
    var at: Instant
    /// For how many nanoseconds it occupies the card: less than the horizon.
    var span: UInt32
    var bytes: UInt32
    var site: SiteID
  }

  /// When the last message that was given to the network has left.
  var free = Instant.zero
  /// Whether a message leaves that the network is to get when it has left.
  private(set) var isSending = false
  private var sending: QueuedMessage?
  private var sendingSince = Instant.zero
  private var urgent = Deque<QueuedMessage>()
  private var others = Deque<QueuedMessage>()
  /// The bytes of the replies to clients that wait.
  private(set) var replyBytes = 0
  /// In the order in which they leave; those that have left are forgotten now and then.
  private var departures: ContiguousArray<Departure> = []

  // MARK: Waiting

  mutating func add(_ message: consuming QueuedMessage) {
    if message.event.answered != nil { replyBytes += message.bytes }
    if message.event.isUrgent { urgent.append(message) } else { others.append(message) }
  }

  /// Takes out the message that leaves next: of those that could begin first, an urgent one.
  mutating func next() -> QueuedMessage? {
    guard let first = urgent.first else { return popOther() }
    guard let other = others.first, max(other.ready, free) < max(first.ready, free) else { return urgent.popFirst() }
    return popOther()
  }

  private mutating func popOther() -> QueuedMessage? {
    guard let message = others.popFirst() else { return nil }
    if message.event.answered != nil { replyBytes -= message.bytes }
    return message
  }

  /// A message begins to leave.
  mutating func begin(_ message: consuming QueuedMessage, at start: Instant) {
    sending = message
    sendingSince = start
    isSending = true
  }

  /// The message that began to leave has left.
  mutating func end() -> QueuedMessage? {
    isSending = false
    defer { sending = nil }
    return sending
  }

  /// The machine crashes: what has not left is lost. For how long the card had worked on the message that was leaving.
  mutating func crash(at now: Instant) -> TimeSpan {
    let worked = isSending ? max(.zero, now - sendingSince) : .zero
    _ = end()
    urgent.removeAll()
    others.removeAll()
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

  /// Takes what leaves after a moment out of what was counted for a machine at a site, and adds the time for which the card
  /// has worked on the message that is leaving.
  func leaveOut(whatLeavesAfter now: Instant, of counters: inout MachineCounters, from site: SiteID) {
    for departure in departures.reversed() {
      let ahead = departure.at - now
      guard ahead > .zero else { break }
      counters.messagesOut -= 1
      counters.bytesOut -= Int(departure.bytes)
      if departure.site == site {
        counters.localBytesOut -= Int(departure.bytes)
      } else {
        counters.wanBytesOut -= Int(departure.bytes)
      }
      counters.egressBusy = counters.egressBusy - min(ahead, TimeSpan(nanoseconds: Int64(departure.span)))
    }
    if isSending { counters.egressBusy = counters.egressBusy + max(.zero, now - sendingSince) }
  }

  /// How many bytes for a site leave after a moment, of those that were counted.
  func bytes(to site: SiteID, leavingAfter now: Instant) -> Int {
    departures.reversed().prefix { $0.at > now }.reduce(0) { $0 + ($1.site == site ? Int($1.bytes) : 0) }
  }
}

extension SimulatedEvent {
  /// Whether it goes before others that wait for a network card or a congestion window.
  var isUrgent: Bool {
    if case .deliver(let envelope, _, _) = self { envelope.message.isUrgent } else { false }
  }
}
