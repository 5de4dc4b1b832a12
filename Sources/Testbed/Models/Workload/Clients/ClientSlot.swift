import Raft
import RaftKeyValue

/// One client session and the operation it is busy with.
struct ClientSlot: Sendable {
  enum State: Sendable {
    case idle
    /// In a closed loop, waits for the think time before its next operation.
    case thinking
    /// Waits for the reply to its latest attempt.
    case waiting
    /// Backs off before the next attempt.
    case pausing
    /// It has no budget for a retry, and waits for spare capacity.
    case deferred

    /// Whether an operation is in flight.
    var isBusy: Bool {
      switch self {
      case .waiting, .pausing, .deferred: true
      case .idle, .thinking: false
      }
    }
  }

  /// The next step, if the current command succeeds.
  enum Continuation: Sendable {
    case none
    /// Makes the site's `number`-th inserted key available to other operations.
    case reveal(number: Int)
    /// Writes the missing initial keys, from index `next` up to `end`.
    case fill(next: Int, end: Int)
    /// Puts a value of a size in bytes.
    case put(size: Int)
    /// Swaps the value that was read for one of `size` bytes.
    case swap(size: Int)
    /// Reads the keys of a scan that other groups have.
    indirect case scan([Key])
  }

  var state = State.idle

  // The operation, from its first step to its last.
  var kind = OperationKind.read
  /// How many operations it stands for.
  var weight = 1
  /// The key of the first step.
  var key = Key([])
  /// The sequence number of the first step.
  var first = SequenceNumber(0)
  var consistency = ReadConsistency.linearizable
  var intended = Instant.zero
  /// When the first step was sent.
  var began = Instant.zero
  /// How many times earlier steps were sent again.
  var repetitions = 0

  // The current command: one step of the operation.
  /// The last sequence number used; incremented for each command, including reads.
  var sequence = SequenceNumber(0)
  var operation = Operation.get(Key([]))
  /// Whether the operation is read-only; cached because querying the operation would retain its payload.
  var isRead = true
  var continuation = Continuation.none
  var started = Instant.zero
  /// How many times the command was sent, and how many of these were not answered.
  var attempts = 0
  var unanswered = 0
  /// Whether a reply said that the command may still take effect.
  var isUncertain = false
  /// The group that the latest attempt was sent to.
  var group = GroupID.first
  /// The latest attempt's target, how many servers it skipped, and the redirects followed since the last backoff.
  var target = NodeID(0)
  var skipped = 0
  /// When the current attempt was sent.
  var asked = Instant.zero
  /// The lane in which the operation counts; nil for none.
  var lane: Int?
  var isInReplicaLane = false
  /// The attempt whose latency the lane measures.
  var timed = (server: NodeID(0), sent: Instant.zero)
  var redirects = 0
  var pauses = 0
  /// The server that replied last, and its role.
  var server: NodeID?
  var role: Responder?

  /// Begins an operation whose first step is the current command.
  mutating func begin(_ kind: OperationKind, weight: Int, consistency: ReadConsistency, intended: Instant) {
    self.kind = kind
    self.weight = weight
    key = operation.key
    self.consistency = consistency
    self.intended = intended
    first = sequence
    began = started
    repetitions = 0
  }

  /// Begins a command that has not been sent yet.
  mutating func startCommand(
    _ operation: consuming Operation, _ continuation: Continuation, sequence: SequenceNumber, at now: Instant
  ) {
    self.sequence = sequence
    self.continuation = continuation
    isRead = operation.isRead
    self.operation = operation
    started = now
    attempts = 0
    unanswered = 0
    isUncertain = false
    skipped = 0
    redirects = 0
    pauses = 0
    server = nil
    role = nil
  }

  /// Records that the command is being sent to a server.
  mutating func ask(_ server: NodeID, at now: Instant) {
    asked = now
    target = server
    attempts += 1
    unanswered += 1
  }
}
