import ProcessIntrinsics
import Raft
import RaftBase
import RaftKeyValue

/// A site's sessions by slot: their client IDs, their timers, and which of them are free.
struct SessionPool: Sendable {
  /// The distance between the first client IDs of consecutive sites.
  static var clientStride: UInt64 { 1_000_000 }

  /// The site's reserved client ID for records of operations that were never sent.
  let unsentClient: ClientID
  /// The operations in flight, with their weights.
  private(set) var busyCount = 0
  private(set) var deadlines: DeadlineHeap
  private var slots: ContiguousArray<ClientSlot>
  /// Idle sessions that no closed loop owns; the last one is taken next.
  private var free: ContiguousArray<Int> = []
  /// New sessions start above this sequence number.
  private var firstSequence = SequenceNumber(0)

  init(site: SiteID, count: Int) {
    unsentClient = ClientID(UInt64(site.rawValue) * Self.clientStride)
    slots = ContiguousArray(repeating: ClientSlot(), count: count)
    deadlines = DeadlineHeap(slots: count)
  }

  subscript(slot: Int) -> ClientSlot {
    @inline(__always) _read { yield slots[slot] }
    @inline(__always) _modify { yield &slots[slot] }
  }

  @inline(__always) var indices: Range<Int> { slots.indices }
  @inline(__always) var canTake: Bool { !free.isEmpty || slots.count < SiteClients.maximumSessions }

  @inline(__always)
  func client(_ slot: Int) -> ClientID { ClientID(unsentClient.rawValue + UInt64(slot) + 1) }

  @inline(__always)
  func slot(of client: ClientID) -> Int? {
    let (position, underflow) = client.rawValue.subtractingReportingOverflow(unsentClient.rawValue + 1)
    return underflow || position >= UInt64(slots.count) ? nil : Int(position)
  }

  @inline(__always)
  mutating func prefetch(_ client: ClientID) {
    guard let slot = slot(of: client) else { return }
    slots.withUnsafeBufferPointer { memory_prefetch($0.baseAddress! + slot, MemoryLayout<ClientSlot>.size) }
  }

  mutating func continueAll(above sequence: SequenceNumber) {
    firstSequence = max(firstSequence, sequence)
    for slot in slots.indices { slots[slot].sequence = max(slots[slot].sequence, sequence) }
  }

  /// A free session, or a new one if there is none.
  @inline(__always)
  mutating func take() -> Int {
    if let slot = free.popLast() { return slot }
    slots.append(ClientSlot(sequence: firstSequence))
    deadlines.addSlot()
    return slots.count - 1
  }

  /// Begins an operation whose first step is the session's current command.
  @inline(__always)
  mutating func begin(_ slot: Int, _ kind: OperationKind, weight: Int, consistency: ReadConsistency, intended: Instant)
  {
    slots[slot].begin(kind, weight: weight, consistency: consistency, intended: intended)
    busyCount += weight
  }

  /// Moves all but `weight` of a bundle's reads to another session, which it returns. They stay in their lane.
  mutating func split(_ slot: Int, keeping weight: Int, at now: Instant) -> Int {
    let other = take()
    var rest = slots[slot]
    rest.weight -= weight
    rest.sequence = SequenceNumber(slots[other].sequence.rawValue + 1)
    rest.first = rest.sequence
    // The commands of a session must not overlap.
    rest.started = now
    slots[other] = rest
    slots[slot].weight = weight
    return other
  }

  @inline(__always)
  mutating func endOperation(_ slot: Int) { busyCount -= slots[slot].weight }

  /// Makes a session wait in a state until a time.
  @inline(__always)
  mutating func wait(_ slot: Int, _ state: ClientSlot.State, until deadline: Instant) {
    slots[slot].state = state
    deadlines.set(slot, deadline)
  }

  @inline(__always)
  mutating func makeIdle(_ slot: Int) {
    slots[slot].state = .idle
    deadlines.remove(slot)
  }

  @inline(__always)
  mutating func release(_ slot: Int) {
    makeIdle(slot)
    free.append(slot)
  }

  /// Makes all sessions idle that are not busy, and keeps the first ones for closed loops.
  mutating func reserve(loops: Int) {
    free.removeAll(keepingCapacity: true)
    for slot in slots.indices.reversed() where !slots[slot].state.isBusy {
      if slot < loops { makeIdle(slot) } else { release(slot) }
    }
  }
}
