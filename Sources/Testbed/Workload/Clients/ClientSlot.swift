import Raft
import RaftKeyValue

/// One client session and the operation it is busy with.
struct ClientSlot: Sendable {
  /// What the session does.
  enum State: Sendable {
    /// Nothing.
    case idle
    /// Waits for the start of its next operation of a closed loop.
    case thinking
    /// Waits for an answer to its latest attempt.
    case waiting
    /// Pauses before the next attempt.
    case pausing

    /// Whether an operation is in flight.
    var isBusy: Bool {
      switch self {
      case .waiting, .pausing: true
      case .idle, .thinking: false
      }
    }
  }

  /// What comes after the command at hand, when that ends well.
  enum Continuation: Sendable {
    case none
    /// The key that was inserted as the site's `number`-th is there for others to choose.
    case reveal(number: Int)
    /// Writes the keys to exist at the start that are missing, from one place among them up to another.
    case fill(next: Int, end: Int)
    /// Puts a value of a size in bytes.
    case put(size: Int)
    /// Swaps what was found for a value of a size in bytes.
    case swap(size: Int)
    /// Reads the keys of a scan that other groups have.
    indirect case scan([Key])
  }

  var state = State.idle

  // The operation, from its first step to its last.
  var kind = OperationKind.read
  /// The key of the first step.
  var key = Key([])
  /// The number of the first step.
  var first = SequenceNumber(0)
  var consistency = ReadConsistency.linearizable
  var intended = Instant.zero
  /// When the first step was sent.
  var began = Instant.zero
  /// How many times earlier steps were sent again.
  var repetitions = 0

  // The command at hand: one step of the operation.
  /// The last number used; rises with each command, reads included.
  var sequence = SequenceNumber(0)
  var operation = Operation.get(Key([]))
  /// Whether the operation changes nothing: to ask the operation itself would retain what it holds.
  var isRead = true
  var continuation = Continuation.none
  var started = Instant.zero
  /// How many times the command was sent, and how many of these were not answered.
  var attempts = 0
  var unanswered = 0
  /// Whether an answer said that the command may yet take effect.
  var isUncertain = false
  /// The group that the latest attempt asked.
  var group = GroupID.first
  /// Whom the latest attempt asked, how many servers it passed over, and redirects followed since the last pause.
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
  /// Who answered last, and in which role.
  var server: NodeID?
  var role: Responder?

  /// Begins an operation with the command that was just taken.
  mutating func begin(_ kind: OperationKind, consistency: ReadConsistency, intended: Instant) {
    self.kind = kind
    key = operation.key
    self.consistency = consistency
    self.intended = intended
    first = sequence
    began = started
    repetitions = 0
  }

  /// Begins a command, of which nothing was sent so far.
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

  /// Notes that the command is sent.
  mutating func ask(_ server: NodeID, at now: Instant) {
    state = .waiting
    asked = now
    target = server
    attempts += 1
    unanswered += 1
  }
}
