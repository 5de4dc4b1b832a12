import Raft
import RaftBase
import RaftNetworkModel

/// The send path: through a machine's NIC, then its TCP connection and the link.
extension Simulation {
  /// Sends a message that the machine's CPU finishes at `ready`.
  @inline(__always)
  mutating func send(
    _ event: consuming SimulatedEvent, _ slot: Int, to target: EndpointID, _ bytes: Int, weight: Int = 1, ready: Instant
  ) {
    let machine = machines.host(of: slot)
    if isTracing { tracer?.recordSend(event, from: slot, bytes, ready: ready, scene) }
    let span = nicTime(slot, bytes: bytes)
    let departure = machine.pointee.nic.departure(ready: ready, span: span, weight: weight)
    if machine.pointee.nic.isSending || departure.nanoseconds - now.nanoseconds > machine.pointee.nic.horizon {
      wait(
        SimulatedNIC.QueuedMessage(event: event, target: target, sender: UInt16(slot), bytes: bytes),
        machine.pointee.host, ready: ready)
    } else {
      machine.pointee.nic.addWork(ready: ready, span: span)
      leave(event, slot, to: target, bytes, span, at: departure)
    }
  }

  /// For how many nanoseconds a message occupies a machine's NIC. Headers matter on a saturated NIC, whose segments are full.
  @inline(__always)
  func nicTime(_ slot: Int, bytes: Int) -> Int64 {
    machines[slot].times.nic(bytes: transport.usesTCP ? TCPSegment.wireBytes(inFullSegments: bytes) : bytes)
  }

  /// Queues a message at the NIC.
  @inline(never)
  private mutating func wait(_ message: consuming SimulatedNIC.QueuedMessage, _ slot: Int, ready: Instant) {
    if isTracing, let tracer { message.traceTag = tracer.sendingTag }
    machines[slot].nic.add(message, ready: ready)
    if !machines[slot].nic.isSending { sendWaiting(slot) }
  }

  /// Completes the part being transmitted, and starts the next ones.
  mutating func depart(_ slot: Int) {
    guard let part = machines[slot].nic.end() else { return }
    leave(part, slot, at: now)
    sendWaiting(slot)
  }

  private mutating func sendWaiting(_ slot: Int) {
    let machine = machines.pointer(to: slot)
    while let part = machine.pointee.nic.next() {
      let start = max(part.ready, machine.pointee.nic.free)
      let span = nicTime(slot, bytes: part.bytes)
      // In a weighted run, only the backlog determines when a queued message departs.
      let departure = machine.pointee.nic.departure(ready: part.ready, span: span, weight: .max)
      machine.pointee.nic.addWork(ready: part.ready, span: span)
      if departure.nanoseconds - now.nanoseconds > machine.pointee.nic.horizon {
        machine.pointee.nic.begin(part, at: start)
        return queue.schedule(at: departure, .depart(slot, incarnation: machine.pointee.incarnation))
      }
      leave(part, slot, at: departure)
    }
  }

  private mutating func leave(_ part: consuming SimulatedNIC.Part, _ slot: Int, at departure: Instant) {
    let span = nicTime(slot, bytes: part.bytes)
    guard let message = part.payload else {
      return occupyNIC(slot, for: span, until: departure, completing: 0, of: .other, to: machines[slot].site)
    }
    if isTracing { tracer?.sendingTag = message.traceTag }
    leave(message.event, Int(message.sender), to: message.target, message.bytes, span, at: departure)
  }

  /// Books the NIC for a part, which may complete a message of `bytes`.
  @inline(__always)
  private mutating func occupyNIC(
    _ slot: Int, for span: Int64, until departure: Instant, completing bytes: Int, of content: SimulatedEvent.Content,
    to site: SiteID
  ) {
    let machine = machines.host(of: slot)
    machine.pointee.counters.egressBusy = machine.pointee.counters.egressBusy + TimeSpan(nanoseconds: span)
    machine.pointee.nic.free = departure
    guard departure > now else { return }
    machine.pointee.nic.recordDeparture(
      SimulatedNIC.Departure(
        at: departure, span: UInt32(truncatingIfNeeded: span), bytes: UInt32(truncatingIfNeeded: bytes),
        content: content, site: site,
        sender: UInt16(truncatingIfNeeded: slot)),
      at: now)
  }

  /// Counts a message that leaves the NIC, and gives it to the network.
  @inline(__always)
  private mutating func leave(
    _ event: consuming SimulatedEvent, _ slot: Int, to target: EndpointID, _ bytes: Int, _ span: Int64,
    at departure: Instant
  ) {
    let machine = machines.pointer(to: slot)
    let (from, to) = (machine.pointee.site, network.sites[target.slot])
    machine.pointee.counters.messagesOut += 1
    let content = event.content
    machine.pointee.counters.countSent(bytes, of: content, from: from, to: to)
    meter.count(bytes, from: machine.pointee.endpoint, at: from, to: target, at: to)
    occupyNIC(slot, for: span, until: departure, completing: bytes, of: content, to: to)
    if isTracing {
      let leaving = departure - .nanoseconds(nicTime(slot, bytes: bytes))
      tracer?.changeSending { $0.leaving = max($0.ready, leaving) }
    }
    transmit(event, from: machine.pointee.endpoint, to: target, bytes, at: departure)
  }

  /// Hands a message to the network with its departure time.
  @inline(__always)
  mutating func transmit(
    _ message: consuming SimulatedEvent, from: EndpointID, to: EndpointID, _ bytes: Int, at departure: Instant
  ) {
    if isTracing {
      tracer?.recordTransfer(message, queue.nextSlot, from: from, to: to, bytes, at: departure, over: network, scene)
    }
    if hasLossyLinks { transport.prepareBundle(of: message.count(given: bytes), bytes: bytes, from: from, to: to) }
    switch transport.send(bytes: bytes, from: from, to: to, turn: now, at: departure) {
    case .deliver(let arrival): return queue.schedule(at: arrival, message)
    case .enqueue:
      if isTracing { tracer?.changeSending { $0.wasQueued = true } }
      return transport.enqueue(message, bytes: bytes, from: from, to: to, at: departure, now: now, in: &queue)
    case .bypass: break
    }
    switch transport.bypass(bytes: bytes, from: from, to: to, at: departure) {
    case .deliver(let arrival):
      queue.schedule(at: arrival, message)
    case .twice(let first, let second):
      queue.schedule(at: first, copy message)
      if isTracing { tracer?.recordTransmission(queue.nextSlot, from: from, to: to, at: departure, over: network) }
      queue.schedule(at: second, message)
    case .lost, .blocked:
      if isTracing { tracer?.changeSending { $0.loss = $0.loss ?? .link } }
    }
  }

  /// Bills a message from clients or the range mover. It counts on arrival, so that the bill follows from the nodes' counters.
  @inline(__always)
  mutating func countRequest(_ arrival: SimulatedEvent.Arrival, from sender: EndpointID) {
    let (machine, bytes) = (machines.pointer(to: arrival.receiver.slot), Int(arrival.bytes))
    let (from, to) = (network.sites[sender.slot], machine.pointee.site)
    if from == to {
      machine.pointee.counters.localRequestBytes += bytes
    } else {
      machine.pointee.counters.wanRequestBytes += bytes
    }
    meter.count(bytes, from: sender, at: from, to: machine.pointee.endpoint, at: to)
  }

  /// Puts a node into a zone, by the zone's index within its site.
  package mutating func place(_ node: NodeID, inZone zone: Int, of count: Int) {
    meter.place(machines[node.slot].endpoint, inZone: zone, of: count, at: machines[node.slot].site)
    transport.change { [endpoint = machines[node.slot].endpoint] in $0.place(endpoint, inZone: zone) }
  }

  // MARK: Inspection

  /// How many bytes the machines and clients of a site have sent from one of its zones to another.
  package func crossZoneBytes(at site: SiteID) -> Int { meter.crossZoneBytes(at: site) }

  /// A machine's cumulative counters. On a shared machine the busy times cover all its replicas.
  package func counters(_ node: NodeID) -> MachineCounters {
    guard now >= .zero else { return MachineCounters() }
    var counters = machines.counters(of: node.slot, at: now) - machines[node.slot].leadInCounters
    counters.until = now
    return counters
  }

  /// The billable bytes that the machines and clients of a site have sent to another site, or within their own.
  package func bytesSent(from: SiteID, to: SiteID) -> Int {
    var bytes = meter.bytes(from: from, to: to)
    for node in memberIDs + fleet where machines[node.slot].site == from {
      bytes -= machines[node.slot].nic.bytes(to: to, leavingAfter: now)
    }
    return bytes
  }
}
