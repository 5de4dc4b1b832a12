import Raft
import RaftKeyValue

/// The machines of a simulation, by slot. They are mutated in place, and a copy of the table refers to the same ones.
struct MachineTable {
  /// The fleet's node IDs start here, so that members' IDs stay dense however often the fleet changes.
  static var firstFleetNode: NodeID { NodeID(32_768) }
  static var fleetCapacity: Int { 8_192 }

  private var storage: UnsafeMutablePointer<Machine>
  private var capacity: Int
  /// How many slots of members there are, those of departed members included.
  private(set) var memberCount = 0
  /// The peak number of fleet machines.
  private(set) var fleetCount = 0

  init(capacity: Int) { (self.capacity, storage) = (capacity, .allocate(capacity: capacity)) }

  /// Frees the machines, but not their processes.
  func deallocate() {
    storage.deinitialize(count: memberCount)
    if fleetCount > 0 { (storage + Self.firstFleetNode.slot).deinitialize(count: fleetCount) }
    storage.deallocate()
  }

  subscript(slot: Int) -> Machine {
    @inline(__always) unsafeAddress { UnsafePointer(storage + slot) }
    @inline(__always) nonmutating unsafeMutableAddress { storage + slot }
  }

  @inline(__always)
  func pointer(to slot: Int) -> UnsafeMutablePointer<Machine> { storage + slot }

  /// The machine whose inbox, CPU and NIC a server uses.
  @inline(__always)
  func host(of slot: Int) -> UnsafeMutablePointer<Machine> { storage + self[slot].host }

  /// Whether something waits for a machine's CPU.
  @inline(__always)
  func hasWork(_ slot: Int) -> Bool { self[slot].hasWork || self[slot].isShared && hasSharedDiskNews(slot) }

  @inline(never)
  private func hasSharedDiskNews(_ host: Int) -> Bool {
    for slot in self[host].replicas where self[slot].status == .running && self[slot].hasDiskNews { return true }
    return false
  }

  // MARK: Slots

  /// All fleet machines, including departed ones, ordered by node ID.
  var fleet: [NodeID] { (0..<fleetCount).map { NodeID(Self.firstFleetNode.rawValue + UInt32($0)) } }

  /// The ID of the next new slot of the fleet; nil if it is full.
  var nextFleetID: NodeID? {
    fleetCount < Self.fleetCapacity ? NodeID(Self.firstFleetNode.rawValue + UInt32(fleetCount)) : nil
  }

  @inline(__always)
  func isFleet(_ node: NodeID) -> Bool {
    node >= Self.firstFleetNode && node.slot - Self.firstFleetNode.slot < fleetCount
  }

  @inline(__always)
  func contains(_ node: NodeID) -> Bool { node.slot < memberCount || isFleet(node) }

  /// Puts a member into the slot of a released one, or into the next slot.
  mutating func addMember(_ machine: Machine) {
    guard machine.id.slot == memberCount else { return self[machine.id.slot] = machine }
    if memberCount == capacity { grow(to: capacity * 2) }
    (storage + memberCount).initialize(to: machine)
    memberCount += 1
  }

  /// Puts a replica on another's machine: they share one event loop, one NIC, one endpoint and one log with group commit.
  ///
  /// The slot of the first replica, the host, holds the shared state. A fault must be injected into all of them at the same
  /// instant. File-backed disks and crash points are not supported.
  func share(_ host: Int, with guest: Int) {
    precondition(self[host].disk.files == nil && self[host].host == host, "slot \(host) cannot be shared")
    self[host].replicas += self[host].isShared ? [guest] : [host, guest]
    self[host].isShared = true
    self[guest].isShared = true
    self[guest].host = host
  }

  /// Adds the machine with the ``nextFleetID``.
  mutating func addToFleet(_ machine: Machine) {
    // Untouched memory costs nothing.
    let needed = Self.firstFleetNode.slot + Self.fleetCapacity
    if capacity < needed { grow(to: needed) }
    (storage + machine.id.slot).initialize(to: machine)
    fleetCount += 1
  }

  private mutating func grow(to newCapacity: Int) {
    let larger = UnsafeMutablePointer<Machine>.allocate(capacity: newCapacity)
    larger.moveInitialize(from: storage, count: memberCount)
    storage.deallocate()
    (storage, capacity) = (larger, newCapacity)
  }

  // MARK: Inspection

  /// The last entry that a member or observer applied, and the last one of the snapshot that it is receiving.
  func replicationProgress(of node: NodeID) -> (applied: LogIndex, incoming: LogIndex?) {
    switch self[node.slot].process {
    case .member(let server): (server.pointee.node.appliedIndex, server.pointee.node.incomingSnapshot)
    case .observer(let server): (server.pointee.applied.index, server.pointee.incomingSnapshot)
    case .secretary: preconditionFailure("\(node) has no state")
    }
  }

  /// The source of an observer's feed; nil for other nodes.
  func feedSource(of node: NodeID) -> NodeID? { self[node.slot].isUp ? self[node.slot].process.feedSource : nil }

  /// A machine's cumulative counters. On a shared machine the busy times cover all its replicas.
  func counters(of slot: Int, at now: Instant) -> MachineCounters {
    let shared = host(of: slot).pointee.counters(at: now)
    guard self[slot].host != slot else { return shared }
    var own = self[slot].counters
    host(of: slot).pointee.nic.leaveOut(whatLeavesAfter: now, of: &own, sender: slot, at: self[slot].site)
    (own.until, own.cpuBusy, own.cpuSlack) = (now, shared.cpuBusy, shared.cpuSlack)
    (own.egressBusy, own.diskBusy) = (shared.egressBusy, shared.diskBusy)
    return own
  }

  /// The bytes that all servers have sent over the NIC that a server uses.
  func nicBytes(_ slot: Int) -> Int {
    guard self[slot].isShared else { return self[slot].counters.bytesOut }
    return host(of: slot).pointee.replicas.reduce(0) { $0 + self[$1].counters.bytesOut }
  }
}
