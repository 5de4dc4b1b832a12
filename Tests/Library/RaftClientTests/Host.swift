import Raft

/// A host of a group in memory, written with what the library offers since d637354 and with nothing else. Its state machine is
/// a list of bytes, of which each command appends some.
struct Host {
  /// A member, what its disk holds, and its state machine.
  struct Member {
    var node: RaftNode
    var disk: DurableState
    var list: [UInt8] = []
    /// The snapshot that the disk holds, and one that is arriving.
    var snapshot: [UInt8] = []
    var arriving: [UInt8] = []
    var events: [Event] = []
    var reads: [ReadOutcome] = []
  }

  private(set) var now = Instant.zero
  private(set) var members: [Member] = []
  private(set) var secretary: SecretaryNode?
  private(set) var observer: ObserverNode?
  /// What the observer was given, and the reads that it may serve.
  private(set) var observed: [UInt8] = []
  private(set) var observerReads: [ReadOutcome] = []
  /// Members that nothing reaches.
  var absent: Set<NodeID> = []
  private var mail: [Envelope] = []
  private let settings: Settings

  /// Starts the first `voters` of `count` members as a group; the others know no group yet.
  init(voters: Int, of count: Int) throws {
    var settings = Settings()
    settings.electionTimeout = .milliseconds(300)...(.milliseconds(600))
    settings.heartbeatInterval = .milliseconds(50)
    settings.snapshotChunkBytes = 3
    self.settings = settings
    let group = Configuration(voters: (0..<voters).map { NodeID(UInt32($0)) })
    for number in 0..<count {
      let disk = DurableState(bootstrap: number < voters ? group : Configuration(voters: []))
      members.append(Member(node: try start(number, from: disk), disk: disk))
    }
  }

  private func start(_ number: Int, from disk: DurableState) throws -> RaftNode {
    let id = NodeID(UInt32(number))
    var node = try RaftNode(
      id: id, state: disk, settings: settings, random: RandomSource(seed: 1, stream: UInt64(number)), now: now)
    node.setLocalities(ContiguousArray(repeating: Locality(0), count: 4))
    return node
  }

  /// Starts a member again from its disk alone.
  mutating func restart(_ id: NodeID) throws {
    let disk = members[id.slot].disk
    members[id.slot].node = try start(id.slot, from: disk)
    members[id.slot].list = members[id.slot].snapshot
    carryOut(id.slot)
  }

  // MARK: Inputs

  var leader: NodeID? { members.first { $0.node.role == .leader && !absent.contains($0.node.id) }?.node.id }

  /// Hands something to a member and carries out what follows.
  mutating func with<Result>(_ id: NodeID, _ body: (inout RaftNode, Instant) throws -> Result) rethrows -> Result {
    let result = try body(&members[id.slot].node, now)
    carryOut(id.slot)
    return result
  }

  /// Takes a snapshot of a member's list and drops the log before its end.
  mutating func compact(_ id: NodeID) {
    guard let description = members[id.slot].node.snapshotDescription else { return }
    let old = members[id.slot].disk.snapshot.last.index
    members[id.slot].disk.entries.removeFirst(description.last.index - old)
    members[id.slot].disk.snapshot = description
    members[id.slot].snapshot = members[id.slot].list
    members[id.slot].node.compact(snapshotAt: description.last.index, keepingFrom: description.last.index.next)
  }

  /// Adds a secretary, and an observer that asks it and the members.
  mutating func hireFleet() {
    let contacts = members.map(\.node.id)
    secretary = SecretaryNode(
      id: NodeID(100), incarnation: Incarnation(1), settings: SecretarySettings(locality: Locality(0)),
      contacts: contacts, now: now)
    observer = ObserverNode(
      id: NodeID(200), incarnation: Incarnation(1), settings: ObserverSettings(), sources: [NodeID(100)] + contacts,
      now: now)
  }

  /// Asks the observer for an index with which it may answer a read.
  mutating func read(_ id: ReadID) {
    observer?.requestReadIndex(id, at: now)
    carryOutFleet()
  }

  /// Lets time pass: messages arrive at once, and timers fire in their order.
  mutating func run(for span: TimeSpan) {
    let end = now + span
    while true {
      deliver()
      var next = members.filter { !absent.contains($0.node.id) }.map(\.node.nextDeadline).min() ?? .distantFuture
      if let secretary { next = min(next, secretary.nextDeadline) }
      if let observer { next = min(next, observer.nextDeadline) }
      guard next <= end else { break }
      now = max(now, next)
      for slot in members.indices where members[slot].node.nextDeadline <= now {
        members[slot].node.advance(to: now)
        carryOut(slot)
      }
      secretary?.advance(to: now)
      observer?.advance(to: now)
      carryOutFleet()
    }
    now = end
  }

  private mutating func deliver() {
    while !mail.isEmpty {
      let letters = mail
      mail = []
      for letter in letters where !absent.contains(letter.sender) && !absent.contains(letter.receiver) {
        if letter.receiver == secretary?.id {
          secretary?.receive(letter, at: now)
        } else if letter.receiver == observer?.id {
          observer?.receive(letter, at: now)
        } else {
          members[letter.receiver.slot].node.receive(letter, at: now)
          carryOut(letter.receiver.slot)
        }
        carryOutFleet()
      }
    }
  }

  // MARK: What nodes ask for

  private mutating func carryOut(_ slot: Int) {
    // After a start there is something to apply without an effect that says so.
    apply(slot)
    members[slot].node.endTurn(at: now)
    while members[slot].node.hasOwnEffects {
      let effects = members[slot].node.effects
      members[slot].node.effects.removeAll()
      mail += effects.messages
      members[slot].events += effects.events
      members[slot].reads += effects.reads
      for write in effects.writes { store(write, at: slot) }
      for request in effects.snapshotChunkRequests {
        let bytes = members[slot].snapshot.dropFirst(request.offset)
        members[slot].node.supplySnapshotChunk(
          request, bytes: Array(bytes.prefix(request.limit)), isLast: bytes.count <= request.limit, at: now)
      }
      for chunk in effects.snapshotChunks { install(chunk, at: slot) }
      apply(slot)
      members[slot].node.endTurn(at: now)
    }
  }

  private mutating func store(_ write: Write, at slot: Int) {
    if let state = write.hardState { members[slot].disk.hardState = state }
    let kept = write.firstIndex.previous - members[slot].disk.snapshot.last.index
    if kept < members[slot].disk.entries.count { members[slot].disk.entries.removeSubrange(kept...) }
    members[slot].disk.entries += write.entries
    members[slot].node.writesCompleted(through: write.sequence, at: now)
  }

  private mutating func install(_ chunk: InstallSnapshot, at slot: Int) {
    if chunk.offset == 0 { members[slot].arriving = [] }
    members[slot].arriving += chunk.bytes
    guard chunk.isLast else { return }
    members[slot].snapshot = members[slot].arriving
    members[slot].list = members[slot].arriving
    members[slot].disk.snapshot = chunk.snapshot.value
    members[slot].disk.entries = []
    members[slot].node.snapshotInstalled(chunk.snapshot.value, at: now)
  }

  private mutating func apply(_ slot: Int) {
    while members[slot].node.appliedIndex < members[slot].node.applicableIndex {
      let index = members[slot].node.appliedIndex.next
      if case .command(let bytes) = members[slot].node.entry(at: index).payload { members[slot].list += bytes }
      members[slot].node.applied(through: index, at: now)
    }
  }

  private mutating func carryOutFleet() {
    if secretary != nil {
      secretary!.endTurn(at: now)
      mail += secretary!.messages
      secretary!.messages.removeAll()
    }
    guard let effects = observer?.effects, !effects.isEmpty else { return }
    observer!.effects = ObserverEffects()
    mail += effects.messages
    observerReads += effects.reads
    for run in effects.entries {
      for case .command(let bytes) in run.entries.map(\.payload) { observed += bytes }
    }
  }
}
