import HeapModule
import Raft
import RaftNetworkModel

/// The emulated WAN between hosts: given a packet and the time, it computes when the packet is due at the receiver, and
/// queues it until then.
///
/// A pure state machine: its host supplies the time and a number for each packet, and stores the packets' bytes.
///
/// ## What a link does
/// Delay, routes, jitter, loss, duplication and bandwidth are those of unordered links in ``RaftNetworkModel/Network``:
/// whole packets are lost and duplicated. The retransmissions and their delays, which ordered links emulate there, are
/// left to the hosts' kernels. A link with an ordered model keeps the packets from one host to another in order and
/// never duplicates them: a packet that would overtake another is due at the same time, and leaves after it. On both
/// kinds of link, a packet is dropped if the queued bytes exceed the link's queue limit. A packet's size is counted
/// from its IP header on.
///
/// ## What a cut does
/// A packet is silently dropped if its endpoints are cut when it arrives or when it is due. A packet in flight that is
/// due only after the cut has healed is not affected.
///
/// ## Changes
/// A change applies to packets that arrive after it; packets in flight are not affected.
package struct WideAreaSwitch: Sendable {
  /// The highest number of a host.
  package static let highestHost = 65_534
  /// A packet counts as late if it leaves more than this after its due time.
  package static let lateness = TimeSpan.milliseconds(1)

  private var seed: UInt64
  private var links = SiteLinks()
  private var hosts = HostPairs()
  private var queue = Heap<DuePacket>()
  private var sequence: UInt32 = 0
  /// The switch-wide counters. Those that only the switch's host can measure stay zero.
  package private(set) var totals = SwitchTotals()

  /// Creates a switch without hosts; `capacity` packets can be in flight before the queue reallocates.
  package init(seed: UInt64, capacity: Int = 0) {
    self.seed = seed
    queue.reserveCapacity(capacity)
  }

  /// Whether packets are forwarded.
  package var isForwarding: Bool { links.network != nil }

  /// The counters of each ordered pair of hosts that had traffic, ordered by host number.
  package var traffic: [(from: Int, to: Int, counters: PairCounters)] { hosts.traffic }

  // MARK: Packets

  /// Admits a packet that one host sent to another. When it is due, ``release(by:at:)`` returns its number.
  ///
  /// Calls for one link must be in chronological order.
  package mutating func admit(packet: UInt32, from: Int, to: Int, bytes: Int, at now: Instant) -> ForwardingDecision {
    let (source, target) = (hosts.place(of: from), hosts.place(of: to))
    guard isForwarding, source >= 0, target >= 0, source != target else {
      totals.strange &+= 1
      return .strange
    }
    totals.received &+= 1
    hosts[source, target].counters.received &+= 1
    hosts[source, target].counters.bytes &+= UInt64(truncatingIfNeeded: bytes)
    if hosts[source, target].isCut {
      hosts[source, target].counters.cut &+= 1
      return .cut
    }
    let (site, otherSite) = (hosts.hosts[source].site, hosts.hosts[target].site)
    switch links.transmit(source, target, bytes: bytes, at: now) {
    case .deliver(var due):
      if links.keepsOrder(site, otherSite) {
        due = max(due, hosts[source, target].lastDue)
        hosts[source, target].lastDue = due
      }
      enqueue(packet, from: source, to: target, due: due, isLast: true)
      return .due(due)
    case .twice(let first, let second):
      hosts[source, target].counters.duplicated &+= 1
      enqueue(packet, from: source, to: target, due: first, isLast: false)
      enqueue(packet, from: source, to: target, due: second, isLast: true)
      return .dueTwice(first, second)
    case .lost where links.wasOverflow(site, otherSite):
      hosts[source, target].counters.overflowed &+= 1
      return .overflowed
    case .lost:
      hosts[source, target].counters.lost &+= 1
      return .lost
    case .blocked: preconditionFailure("a network without partitions blocked a packet")
    }
  }

  /// When the next packet is due; ``Raft/Instant/distantFuture`` if none is in flight.
  package var nextDue: Instant { queue.min?.due ?? .distantFuture }

  /// Takes the next packet out of the queue when it is due by `limit`, and counts how late it is `now`.
  ///
  /// A limit a little after `now` makes up for the time that it takes to hand a packet over.
  package mutating func release(by limit: Instant, at now: Instant) -> Departure? {
    guard let next = queue.min, next.due <= limit else { return nil }
    queue.removeMin()
    let (from, to) = (Int(next.from), Int(next.to))
    let passes = !hosts[from, to].isCut
    if passes {
      let lateness = now - next.due
      hosts[from, to].counters.sent &+= 1
      if lateness > Self.lateness { hosts[from, to].counters.late &+= 1 }
      totals.lateness.add(lateness)
    } else {
      hosts[from, to].counters.cut &+= 1
    }
    return Departure(
      packet: next.packet, host: hosts.hosts[to].number, due: next.due, passes: passes, isLast: next.isLast)
  }

  @inline(__always)
  private mutating func enqueue(_ packet: UInt32, from: Int, to: Int, due: Instant, isLast: Bool) {
    sequence &+= 1
    queue.insert(
      DuePacket(
        due: due, sequence: sequence, packet: packet, from: UInt16(truncatingIfNeeded: from),
        to: UInt16(truncatingIfNeeded: to), isLast: isLast))
  }

  // MARK: Control commands

  /// Applies a control command. Those that only the switch's host can execute (`origin`, `count`) change nothing.
  ///
  /// When it throws, nothing has changed.
  package mutating func follow(_ order: SwitchCommand, at now: Instant) throws(SwitchCommandError) {
    switch order {
    case .host(let host): try add(host)
    case .link(let from, let to, let model): try links.set(from: from, to: to, model, at: now)
    case .cut(let from, let to): hosts.setCut(true, from: from, to: to)
    case .join(let from, let to): hosts.setCut(false, from: from, to: to)
    case .go: try links.begin(hosts: hosts.hosts, seed: seed, at: now)
    case .seed where isForwarding: throw .goesAlready
    case .seed(let seed): self.seed = seed
    case .origin, .count: break
    }
  }

  /// Sets the start of the run, which the host converts from the wall clock of an `origin` command.
  package mutating func setOrigin(_ time: Instant) { links.origin = time }

  private mutating func add(_ host: SwitchHost) throws(SwitchCommandError) {
    guard (1...Self.highestHost).contains(host.number) else { throw .impossibleHost(host.number) }
    let known = hosts.place(of: host.number)
    if known >= 0 {
      try links.place(host, at: known)
      hosts.replace(known, with: host)
    } else {
      guard hosts.hosts.count < Network.mostEndpoints else { throw .network(.tooManyEndpoints) }
      try links.place(host, at: nil)
      hosts.append(host)
    }
  }
}
