import Raft

/// A group of nodes connected by an in-memory queue, with zero-latency disks and links and a no-op state machine. Node
/// 0 is the leader.
struct CoreGroup: ~Copyable {
  /// The leader's workload.
  enum Load: String, CaseIterable {
    /// Each turn proposes 8 commands of 128 bytes; heartbeats come when they are due.
    case batches
    /// Each turn proposes one such command.
    case single
    /// Each turn is one heartbeat of the leader.
    case heartbeats
  }

  /// Shared, as decoded messages would be; allocating them is not part of the core's work.
  private let batch = (0..<8).map { [UInt8](repeating: UInt8($0), count: 128) }
  private let single = [[UInt8](repeating: 0, count: 128)]
  private let nodes: UnsafeMutablePointer<RaftNode>
  private let count: Int
  private var queue = MessageQueue()
  private var now = Instant.zero
  /// The number of messages delivered so far.
  private(set) var delivered = 0

  /// Creates a group and elects node 0.
  init(nodes count: Int) throws {
    let configuration = Configuration(voters: (0..<count).map { NodeID(UInt32($0)) })
    var made: [RaftNode] = []
    for slot in 0..<count {
      made.append(
        try RaftNode(
          id: NodeID(UInt32(slot)), state: DurableState(bootstrap: configuration), settings: Settings(),
          random: RandomSource(seed: 1, stream: UInt64(slot)), now: .zero))
    }
    self.count = count
    nodes = .allocate(capacity: count)
    nodes.initialize(from: made, count: count)
    now = nodes[0].nextDeadline
    nodes[0].advance(to: now)
    endTurn(of: 0)
    deliverAll()
    precondition(nodes[0].role == .leader, "node 0 was not elected")
  }

  deinit {
    nodes.deinitialize(count: count)
    nodes.deallocate()
  }

  /// The leader's commit index.
  var commitIndex: LogIndex { nodes[0].commitIndex }

  /// Runs until at least this many more messages are delivered; returns how many were.
  mutating func run(_ load: Load, messages: Int) -> Int {
    let (start, commands) = (delivered, load == .single ? single : batch)
    while delivered - start < messages {
      switch load {
      case .batches, .single: replicate(commands)
      case .heartbeats: beat()
      }
    }
    return delivered - start
  }

  /// One turn of the leader with some proposals, and everything that follows from it.
  private mutating func replicate(_ commands: [[UInt8]]) {
    now = now + .milliseconds(1)
    if nodes[0].nextDeadline <= now { nodes[0].advance(to: now) }
    nodes[0].take(commands)
    endTurn(of: 0)
    deliverAll()
  }

  /// One heartbeat of the leader, and its responses.
  private mutating func beat() {
    now = nodes[0].nextDeadline
    nodes[0].advance(to: now)
    endTurn(of: 0)
    deliverAll()
  }

  /// Delivers messages in order until the queue is empty. Responses do not end the leader's turn: it executes their
  /// effects together, and the new commit index is piggybacked on the next broadcast.
  private mutating func deliverAll() {
    while !queue.isEmpty {
      var isAnswered = false
      while !queue.isEmpty {
        let envelope = queue.removeFirst()
        let slot = envelope.to.slot
        nodes[slot].receive(consuming: consume envelope, at: now)
        delivered += 1
        if nodes[slot].role == .leader { isAnswered = true } else { endTurn(of: slot) }
      }
      if isAnswered { nodes[0].drain(into: &queue, at: now) }
    }
  }

  private mutating func endTurn(of slot: Int) {
    nodes[slot].endTurn(at: now)
    nodes[slot].drain(into: &queue, at: now)
  }
}
