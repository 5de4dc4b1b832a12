import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftStorage
import RaftVerification
import RaftWorkload

/// A discrete-event simulator that hosts servers: single-threaded, with virtual time in nanoseconds. A run is a
/// function of its setup and seed.
///
/// Every message waits for its receiver's CPU, and is processed once its service time has passed. The server's output
/// then passes through the CPU, the sender's NIC, its TCP connection and the link. Messages queue while a CPU is busy,
/// and one turn takes up to `MachineModel.batchLimit` of them, as in a real event loop, so batches grow under load. A resource
/// with a service time of zero adds no delay.
package struct Simulation: ~Copyable {
  /// The most messages that wait for a machine's CPU; further ones are lost.
  package static let inboxLimit = 1 << 17

  /// The current virtual time.
  package internal(set) var now: Instant
  /// The observations since the owner last consumed them.
  package var observations = Observations()
  /// How many events have taken place.
  package internal(set) var eventCount: UInt64 = 0
  /// A hash over the order and kind of all events: equal for equal runs.
  package internal(set) var fingerprint: UInt64 = 0
  /// The first invariant violation. After it time still advances, but no events are executed.
  package internal(set) var violation: InvariantBreach?
  var transport: Transport
  var meter: TrafficMeter
  let setup: SimulationSetup
  /// The sites whose replicas request read leases; nil for all.
  package internal(set) var leaseSites: Set<SiteID>?
  let weights: OperationWeights
  let isWeighted: Bool
  var messageModel: MessageModel
  /// In a weighted run, whether a link has had loss, which depends on the number of messages.
  var hasLossyLinks = false
  var machines: MachineTable
  var slots = MemberSlots()
  /// The site of the member in each slot.
  var localities: ContiguousArray<Locality?> = []
  /// The blank server that all released machines share; it never runs.
  var placeholder: ServerProcess?
  var directory: FleetDirectory
  /// Whether a violation was seen.
  var isHalted = false
  var checker: StepChecker
  /// The counters of earlier incarnations.
  var retiredCounters = NodeCounters()
  var queue: EventQueue<SimulatedEvent>
  var clients = ClientSites()
  var random: RandomSource
  /// All groups, including removed ones, by ID.
  var groups: ContiguousArray<Group> = [Group()]
  /// The groups that were not removed, in ascending order.
  package internal(set) var groupIDs: [GroupID] = [.first]
  /// The key routing that clients are given.
  package internal(set) var router = KeyRouter()
  var resharder = Resharder()
  var disks: DiskHost
  /// Nil unless the run is a replay.
  private(set) var tracer: Tracer?
  /// Whether messages and turns are traced at present. Hot paths test this flag, which involves no ARC.
  package private(set) var isTracing = false

  /// Sets up machines that have never run.
  ///
  /// Throws ``RaftNetworkModel/NetworkError`` for invalid links, ``RaftReplica/ServerStartError`` for an invalid node, and
  /// ``Storage/StorageError`` for invalid storage settings.
  package static func make(_ setup: SimulationSetup) throws -> Simulation {
    var simulation = Simulation(setup, try Network(setup.links, seed: setup.seed))
    for node in setup.nodes { _ = try simulation.addMachine(node, configuration: setup.configuration) }
    return simulation
  }

  private init(_ setup: SimulationSetup, _ network: Network) {
    self.setup = setup
    now = .zero - setup.leadIn
    leaseSites = setup.readLeaseSites
    weights = setup.weights
    isWeighted = setup.weights.isWeighted
    messageModel = MessageModel(setup)
    transport = Transport(network, congestion: setup.congestion)
    meter = TrafficMeter(siteCount: network.siteCount)
    (directory, checker) = (FleetDirectory(links: setup.links), StepChecker(setup.raft))
    random = RandomSource(seed: setup.seed, stream: 0x5117)
    disks = DiskHost(seed: setup.seed)
    queue = EventQueue(capacity: setup.expectedEvents)
    machines = MachineTable(capacity: max(8, setup.nodes.count))
  }

  deinit {
    for node in slots.occupied + machines.fleet { machines[node.slot].process.deallocate() }
    placeholder?.deallocate()
    machines.deallocate()
  }

  /// The network between all endpoints.
  package var network: Network {
    @inline(__always) _read { yield transport.network }
  }

  /// How many slots of members there are, those of departed members included.
  package var machineCount: Int { machines.memberCount }

  // MARK: Setting up

  func makeServer(
    _ id: NodeID, of group: GroupID, at site: SiteID, on machine: MachineModel, _ state: DurableState,
    snapshot: SnapshotBytes?,
    incarnation: UInt32, now: Instant
  ) throws(ServerStartError) -> ReplicaServer<Store> {
    var server = try ReplicaServer<Store>(
      id: id, state: state, snapshot: snapshot, raft: raftSettings(at: site),
      settings: serverSettings(of: group, on: machine),
      random: RandomSource(seed: setup.seed, stream: UInt64(id.rawValue) << 32 | UInt64(incarnation)),
      incarnation: UInt64(incarnation), now: now)
    #if Mutants
      if let mutant = setup.mutant { server.play(mutant) }
    #endif
    return server
  }

  func raftSettings(at site: SiteID) -> Settings {
    var settings = setup.raft
    if leaseSites?.contains(site) == false { settings.readLeases?.isHolder = false }
    return settings
  }

  // MARK: Tracing

  /// Where a replay records what happens; nil in all other runs.
  package var trace: SimulationTrace? {
    get { tracer?.trace }
    set { tracer = newValue.map(Tracer.init) }
  }

  /// Starts or ends a span of the trace; either discards the span before.
  package mutating func setTracing(_ isOn: Bool) {
    guard let tracer, isOn != isTracing else { return }
    isTracing = isOn
    tracer.beginSpan(slots: isOn ? Array(0..<machineCount) + fleet.map(\.slot) : [], scene)
  }

  var scene: Tracer.Scene {
    @inline(never) get { Tracer.Scene(machines: machines, groups: groups, clients: clients, now: now) }
  }

  // MARK: Running

  /// Runs to `end`; everything that is due by then has taken place, up to the first ``violation``.
  package mutating func run(until end: Instant) { _ = run(until: end, orCommands: .max) }

  /// The same, but stops early when ``observations`` has `limit` commands. Returns whether it reached `end`.
  package mutating func run(until end: Instant, orCommands limit: Int) -> Bool {
    while !isHalted, let (time, slot) = queue.next(notAfter: end) {
      now = time
      eventCount &+= 1
      if let upcoming = queue.upcoming { prefetch(for: upcoming) }
      happen(slot)
      if observations.commands.count >= limit { return false }
    }
    now = max(now, end)
    return true
  }

  /// Executes the next event if it is due by `end`; otherwise advances time to `end`. Returns whether there was an
  /// event.
  package mutating func step(until end: Instant) -> Bool {
    if !isHalted, let (time, slot) = queue.next(notAfter: end) {
      now = time
      eventCount &+= 1
      happen(slot)
      return true
    }
    now = max(now, end)
    return false
  }

  @inline(__always)
  private mutating func prefetch(for place: Int) {
    guard let (site, client) = queue.payload(place).pointee.answered else { return }
    clients[site].prefetch(client)
  }

  /// Executes the event in a slot of the queue's slab. A message for a machine stays in the slab until the CPU
  /// processes it.
  @inline(__always)
  private mutating func happen(_ place: Int) {
    if let arrival = queue.payload(place).pointee.arrival { return reach(arrival, place) }
    switch queue.remove(place) {
    case .deliver, .request, .order: break
    case .reply(var reply, let from, let to):
      let slot = Int(to)
      fingerprintEvent(3, slot)
      let isLost = transport.isCut(machines[from.slot].endpoint, clients.endpoints[slot])
      if isTracing { tracer?.recordArrival(place, loss: isLost ? .partition : nil, over: network, at: now) }
      guard !isLost else { return }
      reply.queueing.raise(
        to: transport.queueingDelay(from: clients.endpoints[slot], to: machines[from.slot].endpoint, at: now))
      clients[slot].receive(reply, from: from, at: now)
      drainClients(slot)
    case .answer(let reply, let from):
      fingerprintEvent(10, from.slot)
      guard let mover = resharder.endpoint, !transport.isCut(machines[from.slot].endpoint, mover) else { return }
      resharder.receive(reply, from: from, at: now)
      drainMover()
    case .mover(let version):
      fingerprintEvent(11, 0)
      if resharder.fire(version, at: now) { drainMover() }
    case .depart(let slot, let incarnation):
      fingerprintEvent(8, slot)
      if machines[slot].incarnation == incarnation { depart(slot) }
    case .tcp(let timer):
      fingerprintEvent(12, 0)
      transport.fire(timer, at: now, in: &queue)
    case .cpu(let slot, let incarnation):
      fingerprintEvent(4, slot)
      // A machine that was paused ends its turn later.
      guard machines[slot].incarnation == incarnation, machines[slot].status == .running,
        machines[slot].cpu.turnEnd == now
      else { return }
      endScheduledTurn(slot)
    case .timer(let slot, let incarnation):
      fingerprintEvent(5, slot)
      if machines[slot].incarnation == incarnation { onTimer(slot) }
    case .disk(let slot, let incarnation):
      fingerprintEvent(6, slot)
      // The disk of a failed machine is never read again.
      guard machines[slot].incarnation == incarnation, machines[slot].isUp else { return }
      if machines[slot].process.isFleet { finishObserverSnapshot(slot) } else { completeDisk(slot) }
    case .clients(let slot):
      fingerprintEvent(7, slot)
      if clients.fire(slot, at: now) { drainClients(slot) }
    }
  }

  /// Delivers a message to a machine, unless the machine's incarnation has changed or the path is partitioned.
  @inline(__always)
  private mutating func reach(_ arrival: SimulatedEvent.Arrival, _ place: Int) {
    let slot = arrival.receiver.slot
    let from: EndpointID?
    switch arrival.sender {
    case .node(let sender):
      fingerprintEvent(1, slot)
      from = machines[sender.slot].endpoint
    case .clients(let sender):
      fingerprintEvent(2, slot)
      from = clients.endpoints[sender]
    case .mover:
      fingerprintEvent(9, slot)
      from = resharder.endpoint
    }
    guard let from, machines[slot].incarnation == arrival.incarnation, machines[slot].isUp,
      !transport.isCut(from, machines[slot].endpoint)
    else {
      if isTracing {
        let isSameProcess = machines[slot].incarnation == arrival.incarnation && machines[slot].isUp
        tracer?.recordArrival(place, loss: isSameProcess ? .partition : .receiverDown, over: network, at: now)
      }
      _ = queue.remove(place)
      return
    }
    if isTracing { tracer?.recordArrival(place, loss: nil, over: network, at: now) }
    if case .node(let sender) = arrival.sender {
      if !hasCaughtUp(arrival.receiver) { machines[sender.slot].counters.transferBytesOut += Int(arrival.bytes) }
    } else {
      countRequest(arrival, from: from)
    }
    arrive(place, arrival.bytes, at: slot)
  }

  /// Mixes a server's state into the fingerprint.
  @inline(__always)
  mutating func fingerprintState(of slot: Int) {
    let node = machines.pointer(to: slot)
    if node.pointee.process.isFleet { return }
    fingerprintEvent(
      node.pointee.process.server.node.term.rawValue << 8,
      slot ^ Int(node.pointee.process.server.node.commitIndex.rawValue) << 16)
  }

  @inline(__always)
  private mutating func fingerprintEvent(_ kind: UInt64, _ slot: Int) {
    let value = UInt64(bitPattern: now.nanoseconds) &* 31 &+ kind &* 0x9E37_79B9_7F4A_7C15 &+ UInt64(slot)
    fingerprint = (fingerprint ^ value) &* 0xBF58_476D_1CE4_E5B9
    fingerprint ^= fingerprint >> 29
  }
}
