import Glibc
import PacketIntrinsics
import Raft
import RaftBase

/// The switch's data path: moves packets between the kernel and ``WideAreaSwitch``, on one thread at a time.
///
/// The per-packet path has no allocations and no ARC traffic.
struct Forwarder: ~Copyable {
  /// Packets are sent this long before they are due, to compensate for the time that the system call takes to deliver
  /// them.
  static let handover = TimeSpan.microseconds(4)
  /// The maximum number of packets to receive before sending those that are due.
  private static let portion: Int32 = 32

  private var area: WideAreaSwitch
  private let receiver: PacketReceiver
  private var sender: PacketSender
  private var pool: PacketPool
  private var clock = SwitchClock()
  private var governor = SpinGovernor(at: MonotonicClock.now)
  /// The interfaces of the hosts by their numbers; 0 where there is none.
  private let interfaces = UnsafeMutablePointer<Int32>.allocate(capacity: WideAreaSwitch.highestHost + 1)
  /// The lengths of the frames by slot.
  private let lengths = UnsafeMutablePointer<UInt16>.allocate(capacity: PacketPool.count)
  /// The slots to release after the next send.
  private let done = UnsafeMutablePointer<UInt32>.allocate(capacity: PacketSender.most)
  private var crowded: UInt64 = 0
  /// Packets that are not valid traffic between hosts.
  private var odd: UInt64 = 0
  let mailbox: SwitchMailbox
  private var scheduling = SchedulingClass.normal
  /// The fatal error that stopped the switch, if any.
  private var failure: String?

  /// Opens the resources that need privileges, in this thread's network namespace.
  static func open(seed: UInt64, mailbox: SwitchMailbox) throws(SwitchError) -> Forwarder {
    guard let pool = PacketPool() else { throw .noResource("there is no memory for packets on their way") }
    return Forwarder(try .open(), try .open(), pool, seed: seed, mailbox: mailbox)
  }

  private init(
    _ receiver: consuming PacketReceiver, _ sender: consuming PacketSender, _ pool: consuming PacketPool,
    seed: UInt64, mailbox: SwitchMailbox
  ) {
    self.receiver = receiver
    self.sender = sender
    self.pool = pool
    self.mailbox = mailbox
    area = WideAreaSwitch(seed: seed, capacity: 2 * PacketPool.count)
    interfaces.initialize(repeating: 0, count: WideAreaSwitch.highestHost + 1)
    lengths.initialize(repeating: 0, count: PacketPool.count)
  }

  deinit {
    interfaces.deallocate()
    lengths.deallocate()
    done.deallocate()
  }

  // MARK: The threads

  /// Runs the forwarding loop on this thread until the mailbox is closed.
  static func run(_ work: UnsafeMutablePointer<Forwarder>, _ lock: ForwardingLock) {
    let scheduling = RealTimeScheduling.makeRealTime()
    if scheduling == .realTime { _ = thread_keeps_to(0) }
    lock.begin()
    work.pointee.scheduling = scheduling
    lock.end()
    let mailbox = work.pointee.mailbox
    while !mailbox.isClosed {
      lock.begin()
      let taken = forward(work)
      var sleep: Sleep?
      if mailbox.isOccupied { work.pointee.executeNextCommand() } else { sleep = work.pointee.rest(hasWork: taken > 0) }
      lock.end()
      guard let sleep else { continue }
      let began = MonotonicClock.now
      wait_for_either(sleep.packets, sleep.orders, sleep.nanoseconds)
      // Measured before taking the lock, because waiting for the other thread does not count as sleep.
      let slept = MonotonicClock.now - began
      lock.begin()
      work.pointee.governor.add(sleep: slept)
      work.pointee.clock.compare()
      lock.end()
    }
  }

  /// Sends the packets that are due, receives one batch, and returns how many were received.
  ///
  /// It takes a pointer because libpcap's callback gets only a pointer as its context.
  @discardableResult
  static func forward(_ work: UnsafeMutablePointer<Forwarder>) -> Int32 {
    work.pointee.sendDue()
    guard work.pointee.failure == nil else { return 0 }
    let take: pcap_handler = { work, header, bytes in
      guard let work, let header, let bytes else { return }
      UnsafeMutableRawPointer(work).assumingMemoryBound(to: Forwarder.self).pointee.receivePacket(header, bytes)
    }
    let argument = UnsafeMutableRawPointer(work).assumingMemoryBound(to: UInt8.self)
    let taken = pcap_dispatch(work.pointee.receiver.handle, portion, take, argument)
    if taken < 0 { work.pointee.failure = "libpcap stopped receiving: \(work.pointee.receiver.failure)" }
    return taken
  }

  /// Whether any packets are in flight.
  var isCarrying: Bool { area.nextDue != .distantFuture }

  /// Copies a packet out of the kernel's buffer, which is valid only during this call.
  private mutating func receivePacket(_ header: UnsafePointer<pcap_pkthdr>, _ bytes: UnsafePointer<UInt8>) {
    let packet = bytes + PacketReceiver.headerBytes
    let length = Int(header.pointee.caplen) - PacketReceiver.headerBytes
    // Host addresses are 10.77.<number>. A packet longer than a frame would come from a host that coalesces packets.
    guard length >= 20, header.pointee.caplen == header.pointee.len, length <= PacketPool.frameBytes - 14,
      packet[12] == 10, packet[13] == 77, packet[16] == 10, packet[17] == 77
    else { return odd &+= 1 }
    guard let slot = pool.allocate() else { return crowded &+= 1 }
    let from = Int(packet[14]) << 8 | Int(packet[15])
    let to = Int(packet[18]) << 8 | Int(packet[19])
    // With nanosecond precision the field for microseconds holds nanoseconds.
    let stamp = Int64(header.pointee.ts.tv_sec) &* 1_000_000_000 &+ Int64(header.pointee.ts.tv_usec)
    switch area.admit(packet: slot, from: from, to: to, bytes: length, at: clock.instant(ofTimeOfDay: stamp)) {
    case .due, .dueTwice:
      let frame = pool.frame(slot)
      // The destination is the receiver's MAC address; the source is the sender's, so that captures can identify it.
      Self.writeAddress(of: to, at: frame)
      Self.writeAddress(of: from, at: frame + 6)
      frame.storeBytes(of: UInt16(ETH_P_IP).bigEndian, toByteOffset: 12, as: UInt16.self)
      (frame + 14).copyMemory(from: packet, byteCount: length)
      lengths[Int(slot)] = UInt16(truncatingIfNeeded: length + 14)
    case .lost, .overflowed, .cut, .strange: pool.give(slot)
    }
  }

  /// Writes the hardware address of a host, 02:4e:00:00 and its number.
  @inline(__always)
  private static func writeAddress(of host: Int, at place: UnsafeMutableRawPointer) {
    place.storeBytes(of: UInt32(0x024E_0000).bigEndian, as: UInt32.self)
    place.storeBytes(of: UInt16(truncatingIfNeeded: host).bigEndian, toByteOffset: 4, as: UInt16.self)
  }

  /// Sends all due packets, in batches.
  private mutating func sendDue() {
    var now = MonotonicClock.now
    governor.turn(at: now)
    var doneCount = 0
    while let departure = area.release(by: now + Self.handover, at: now) {
      let slot = departure.packet
      if departure.passes {
        sender.add(pool.frame(slot), bytes: Int(lengths[Int(slot)]), interface: interfaces[departure.host])
      }
      if departure.isLast {
        done[doneCount] = slot
        doneCount += 1
      }
      guard sender.count == PacketSender.most || doneCount == PacketSender.most else { continue }
      flush(doneCount)
      doneCount = 0
      now = MonotonicClock.now
    }
    flush(doneCount)
  }

  @inline(__always)
  private mutating func flush(_ doneCount: Int) {
    if sender.count > 0 { sender.send() }
    for place in 0..<doneCount { pool.give(done[place]) }
  }

  /// What ends a sleep: a packet, a control command or a timeout in nanoseconds. A negative value disables one.
  private struct Sleep {
    var packets: Int32 = -1
    var orders: Int32 = -1
    var nanoseconds: Int64
  }

  /// How to wait for the next packet, due time or control command. Nil if the due time is near, or if work is pending
  /// and the thread need not sleep.
  private func rest(hasWork: Bool) -> Sleep? {
    // This sleep deliberately ignores packets and commands that arrive meanwhile.
    if governor.isTired { return Sleep(nanoseconds: SpinGovernor.nap.nanoseconds) }
    if hasWork { return nil }
    let next = area.nextDue
    // No timeout if no packet is in flight.
    var span = TimeSpan.nanoseconds(-1)
    if next != .distantFuture {
      let rest = next - MonotonicClock.now - Self.handover
      span = rest - SpinGovernor.watch(beforeDue: rest)
      if span <= .zero { return nil }
    }
    // A failed receiver would always be readable.
    return Sleep(
      packets: failure == nil ? receiver.descriptor : -1, orders: mailbox.bell, nanoseconds: span.nanoseconds)
  }

  // MARK: Control commands

  private mutating func executeNextCommand() {
    // A local copy avoids an overlapping access to `self`, which the closure mutates.
    let mailbox = mailbox
    mailbox.followNext { order, reports in follow(order, &reports) }
  }

  private mutating func follow(_ order: SwitchCommand, _ reports: inout [SwitchReport]) {
    if let failure { return reports.append(.refused(failure)) }
    do {
      if case .host(let host) = order, (1...WideAreaSwitch.highestHost).contains(host.number) {
        let interface = if_nametoindex("n\(host.number)")
        guard interface > 0 else { return reports.append(.refused("there is no interface n\(host.number) here")) }
        interfaces[host.number] = Int32(interface)
      }
      try area.follow(order, at: MonotonicClock.now)
      if case .origin(let moment) = order { area.setOrigin(clock.instant(ofTimeOfDay: moment)) }
    } catch {
      return reports.append(.refused(error.description))
    }
    switch order {
    case .go: reports.append(.ready(scheduling))
    case .count:
      for (from, to, counters) in area.traffic { reports.append(.link(from: from, to: to, counters)) }
      reports += [.total(totals), .end]
    default: break
    }
  }

  private var totals: SwitchTotals {
    var totals = area.totals
    totals.missed = receiver.missed
    totals.crowded = crowded
    totals.unsent = sender.unsent
    totals.strange += odd
    return totals
  }
}
