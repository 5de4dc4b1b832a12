import HeapModule
import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWire

/// Emulates the testbed's wide-area network in the sender, by delaying outgoing frames as the link to the receiver
/// would.
///
/// A frame first waits for the link's bandwidth, which all connections between two sites share through ``LinkReservations``, one
/// segment each in turn. Then it gets the delay, jitter and loss of the simulator's link model, under this node's clock; there is no
/// congestion window. Frames on an ordered link never overtake each other in flight. The host asks when the next frame is due.
struct LinkShaper<Payload> {
  /// A frame in flight.
  struct Frame {
    /// When the host must send it.
    var due: Instant
    /// The peer's slot.
    var peer: Int
    var payload: Payload
  }

  /// The emulated path to one peer.
  private struct Line {
    /// Two sites, with this node at the first. It does not model bandwidth.
    var network: Network
    var bandwidth: Bandwidth?
    /// The queue size in bytes beyond which frames are dropped; nil on an ordered link.
    var queueLimit: Int?
    /// Kept for the end of a fault that replaces it.
    var recording: RoundTripTrace?
    /// The link whose bandwidth it shares; nil until the peer's site is known.
    var sites: (from: SiteID, to: SiteID)?
    var queue = TransmitQueue<Payload>()
    var isCut = false
    /// The last change, if any.
    var update: LinkUpdate?
  }

  private static var here: SiteID { SiteID(0) }
  private static var there: SiteID { SiteID(1) }
  private static var own: EndpointID { EndpointID(0) }
  private static var other: EndpointID { EndpointID(1) }

  private let seed: UInt64
  /// The same in all processes of a run, so that connections over one link have one jitter.
  private let jitterSeed: UInt64
  private var origin = Instant.zero
  private let reservations: LinkReservations
  /// The peers that have frames waiting for bandwidth.
  private var backlogged: [Int] = []
  private var lines: ContiguousArray<Line?> = []
  private var waiting = Heap<Waiting>()
  private var nextOrder: UInt64 = 0

  /// A frame, ordered by due time and then by insertion order.
  private struct Waiting: Comparable {
    var frame: Frame
    var order: UInt64
    static func < (left: Waiting, right: Waiting) -> Bool {
      left.frame.due != right.frame.due ? left.frame.due < right.frame.due : left.order < right.order
    }
    static func == (left: Waiting, right: Waiting) -> Bool { left.order == right.order }
  }

  init(seed: UInt64, jitterSeed: UInt64 = 0, reservations: LinkReservations) {
    (self.seed, self.jitterSeed) = (seed, jitterSeed)
    self.reservations = reservations
  }

  // MARK: Lines

  private func knows(_ peer: Int) -> Bool { peer < lines.count && lines[peer] != nil }

  /// Sets the start of the run, from which the jitter and recorded round trips count.
  mutating func setOrigin(_ time: Instant) {
    origin = time
    for peer in lines.indices { lines[peer]?.network.setOrigin(time) }
  }

  /// Assigns a link of `table` to a peer. A change that came first stays in force.
  ///
  /// Throws ``NetworkError`` when a value of the model is out of range.
  mutating func addPeer(_ peer: Int, from: SiteID, to: SiteID, in table: LinkTable, now: Instant) throws(NetworkError) {
    let known = knows(peer) ? lines[peer] : nil
    if known?.sites == nil {
      let jitter = JitterProcess.seed(jitterSeed, from: from, to: to)
      try addLine(peer, over: table[from, to], jitterSeed: jitter, now: now)
      if let known { lines[peer]!.queue = known.queue }
      if let update = known?.update { try set(update, at: now) }
    }
    lines[peer]!.sites = (from, to)
  }

  private mutating func addLine(_ peer: Int, over model: LinkModel, jitterSeed: UInt64? = nil, now: Instant)
    throws(NetworkError)
  {
    while lines.count <= peer { lines.append(nil) }
    var table = LinkTable(LatencyMatrix.pair)
    table[LinkShaper.here, LinkShaper.there] = model
    var network = try Network(table, seed: seed ^ UInt64(peer) << 32, jitterSeed: jitterSeed, start: now)
    network.setOrigin(origin)
    try network.apply(LinkShaper.change(.setBandwidth(nil)), at: now)
    for site in [LinkShaper.here, LinkShaper.there] { _ = try network.addEndpoint(at: site) }
    lines[peer] = Line(
      network: network, bandwidth: model.bandwidth, queueLimit: model.ordering == .ordered ? nil : model.queueBytes,
      recording: model.trace)
  }

  private static func change(_ effect: LinkEffect) -> LinkChange { LinkChange(.from([here], to: [there]), effect) }

  /// Reconfigures the line to a peer. The new settings also apply to frames that are still waiting for bandwidth.
  ///
  /// Throws ``NetworkError`` when a value is out of range; the line then stays as it was.
  mutating func set(_ update: LinkUpdate, at now: Instant) throws(NetworkError) {
    let peer = update.peer.slot
    if !knows(peer) { try addLine(peer, over: LinkModel(delay: .zero), now: now) }
    var network = lines[peer]!.network
    let recording = LinkEffect.setTrace(update.replacesRecording ? nil : lines[peer]!.recording)
    // The bandwidth is set only so that the network validates it, and is then removed.
    for effect in update.effects + [recording, .setBandwidth(nil)] {
      try network.apply(LinkShaper.change(effect), at: now)
    }
    lines[peer]!.network = network
    lines[peer]!.bandwidth = update.bitsPerSecond.map { Bandwidth(bitsPerSecond: $0) }
    (lines[peer]!.isCut, lines[peer]!.update) = (update.isPartitioned, update)
  }

  /// Drops the frames in flight to a peer, as a broken connection does.
  mutating func reset(_ peer: Int) {
    guard knows(peer) else { return }
    waiting = Heap(waiting.unordered.filter { $0.frame.peer != peer })
    lines[peer]!.queue.removeAll { _ in true }
    backlogged.removeAll { $0 == peer }
    lines[peer]!.network.resetConnections(of: LinkShaper.other)
  }

  // MARK: Frames

  /// Accepts a frame of `bytes` bytes for a peer; an urgent one overtakes those that wait for bandwidth.
  ///
  /// - Returns: Whether the host should send it immediately, as for peers without a line.
  mutating func admit(_ payload: Payload, bytes: Int, isUrgent: Bool = false, for peer: Int, at now: Instant) -> Bool {
    guard knows(peer) else { return true }
    guard !lines[peer]!.isCut else { return false }
    if !lines[peer]!.queue.isEmpty {
      if let limit = lines[peer]!.queueLimit, lines[peer]!.queue.waitingBytes + bytes > limit { return false }
      lines[peer]!.queue.append(payload, bytes: bytes, isUrgent: isUrgent, at: now)
    } else if lines[peer]!.bandwidth == nil {
      propagate(payload, bytes: bytes, to: peer, from: now)
    } else {
      lines[peer]!.queue.append(payload, bytes: bytes, isUrgent: isUrgent, at: now)
      transmitQueued(to: peer, at: now)
      if !lines[peer]!.queue.isEmpty { backlogged.append(peer) }
    }
    return false
  }

  private mutating func transmitQueued(to peer: Int, at now: Instant) {
    let (bandwidth, sites, reservations) = (lines[peer]!.bandwidth, lines[peer]!.sites, reservations)
    func reserve(_ bytes: Int, _ start: Instant) -> Instant {
      guard let span = bandwidth?.time(forPayload: bytes) else { return start }
      guard let sites else { return start + span }
      return reservations.reserve(from: sites.from, to: sites.to, for: span, notBefore: start)
    }
    // One segment, or a millisecond's worth of bytes on a fast link, where a timer per segment would saturate a CPU
    // core.
    let quantum: Int? = bandwidth.map { max(TCPSegment.payloadBytes, Int(clamping: $0.bitsPerSecond / 8_000)) }
    while let (frame, departure) = lines[peer]!.queue.popDeparting(at: now, quantum: quantum, reserve: reserve) {
      propagate(frame.payload, bytes: frame.bytes, to: peer, from: departure)
    }
  }

  private mutating func propagate(_ payload: Payload, bytes: Int, to peer: Int, from departure: Instant) {
    switch lines[peer]!.network.transmit(from: LinkShaper.own, to: LinkShaper.other, bytes: bytes, at: departure) {
    case .deliver(let due): push(Frame(due: due, peer: peer, payload: payload))
    case .twice(let first, let second):
      push(Frame(due: first, peer: peer, payload: payload))
      push(Frame(due: second, peer: peer, payload: payload))
    case .lost, .blocked: break
    }
  }

  /// How long a new frame would wait for the bandwidth to a peer.
  func queueingDelay(to peer: Int, at now: Instant) -> TimeSpan {
    knows(peer) ? lines[peer]!.queue.delay(at: now) : .zero
  }

  /// When to call ``popDue(at:)`` next; never if no frame is in flight.
  var nextDue: Instant {
    backlogged.reduce(waiting.min?.frame.due ?? .distantFuture) { min($0, lines[$1]!.queue.nextDeparture) }
  }

  /// Removes and returns the next frame that is due and whose line is not cut.
  mutating func popDue(at now: Instant) -> Frame? {
    for place in backlogged.indices.reversed() where lines[backlogged[place]]!.queue.nextDeparture <= now {
      transmitQueued(to: backlogged[place], at: now)
      if lines[backlogged[place]]!.queue.isEmpty { backlogged.remove(at: place) }
    }
    while let due = waiting.min?.frame.due, due <= now {
      let frame = waiting.removeMin().frame
      if !lines[frame.peer]!.isCut { return frame }
    }
    return nil
  }

  private mutating func push(_ frame: Frame) {
    waiting.insert(Waiting(frame: frame, order: nextOrder))
    nextOrder += 1
  }
}

extension LatencyMatrix {
  /// Two sites with zero latency; the link model that is set between them determines the delay.
  fileprivate static let pair = try! LatencyMatrix(sites: ["here", "there"], roundTrip: .zero, within: .zero)
}

extension Jitter {
  /// The jitter of an ``RaftNetworkModel/LinkModel/uncentred`` link, as a control command carries it.
  package var update: LinkUpdate.Jitter {
    switch self {
    case .none: .none
    case .normal(let deviation): .normal(deviation: deviation)
    case .lognormal(let median, let sigma): .lognormal(median: median, sigma: sigma)
    case .gamma(let shape, let scale), .centred(let shape, let scale): .gamma(shape: shape, scale: scale)
    case .pareto(let shape, let scale): .pareto(shape: shape, scale: scale)
    }
  }
}

extension LinkUpdate {
  private var model: RaftNetworkModel.Jitter {
    switch jitter {
    case .none: .none
    case .normal(let deviation): .normal(deviation: deviation)
    case .lognormal(let median, let sigma): .lognormal(median: median, sigma: sigma)
    case .gamma(let shape, let scale): .gamma(shape: shape, scale: scale)
    case .pareto(let shape, let scale): .pareto(shape: shape, scale: scale)
    }
  }

  /// The update's effects on a link.
  var effects: [LinkEffect] {
    [
      .setDelay(delay), .setJitter(model), .setLoss(Double(lossPerMillion) / 1e6),
      .setBandwidth(bitsPerSecond.map { Bandwidth(bitsPerSecond: $0) }),
    ]
  }
}
