import Raft
import RaftKeyValue
import RaftRecords

/// A value's ID in its history; 0 stands for an absent key.
typealias ValueNumber = Int32

/// Requests and responses in a compact form for checking: 56 bytes per operation, plus keys and values.
///
/// Operations that constrain nothing are counted but not stored: definite failures, reads of unknown outcome, and reads
/// without a freshness guarantee (``ReadConsistency/local``). A read with ``ReadConsistency/bounded`` is treated as if
/// it had been invoked earlier by its allowed staleness, so it may return any state since then. A multi-key operation
/// counts as one operation on each key: every violation found is real, but atomicity across keys is not checked.
package struct History: Sendable {
  /// Operation counts by category.
  package struct Counts: Hashable, Sendable, CustomStringConvertible {
    /// Operations that are checked.
    package var checked = 0
    /// Of those, writes whose outcome is unknown.
    package var open = 0
    /// Reads with ``ReadConsistency/local``, and bounded ones of unknown age, left out.
    package var localReads = 0
    /// Reads whose outcome is unknown, left out.
    package var unknownReads = 0
    /// Operations that definitely had no effect, left out.
    package var failed = 0

    package init() {}

    package var description: String {
      "\(checked) operations checked (\(open) of unknown outcome); left out: \(localReads) local reads, "
        + "\(unknownReads) unknown reads, \(failed) failed"
    }
  }

  package private(set) var counts = Counts()
  private(set) var operations: ContiguousArray<HistoryOperation> = []
  private(set) var keys = ByteInterner<Key>()
  /// Compacted by `ValuePadding`.
  private(set) var values = ByteInterner<Value>()
  /// The values that keys hold before the first operation, by key number; 0 or beyond the end: absent.
  private(set) var initial: ContiguousArray<ValueNumber> = []

  /// The maximum staleness of bounded reads; nil if unknown.
  private let boundedAge: TimeSpan?
  /// The preloaded keys; ``initial`` has the values of those that occur in the history.
  private let prepared: PreparedKeys?

  /// Creates an empty history. Only the `initial` keys exist at the start.
  package init(boundedAge: TimeSpan? = nil, initial: PreparedKeys? = nil) {
    self.boundedAge = boundedAge
    prepared = initial
  }

  /// The number of distinct keys.
  package var keyCount: Int { keys.strings.count }

  /// Declares a key's value before the first operation.
  package mutating func assume(_ key: Key, holds value: Value) {
    let number = Int(self.number(of: key))
    while initial.count <= number { initial.append(0) }
    initial[number] = self.number(of: value)
  }

  /// The ID of a key; records the initial value of a new key.
  @inline(__always)
  private mutating func number(of key: Key) -> Int32 {
    let number = keys.number(of: key)
    guard let prepared, Int(number) == initial.count else { return number }
    initial.append(self.number(of: prepared.value(of: key)))
    return number
  }

  /// Appends a client's record. The operation lasts from the sending of its first attempt to its end.
  package mutating func append(_ record: CommandRecord) {
    append(
      record.operation, client: record.client, sequence: record.sequence, consistency: record.consistency,
      invoked: record.started, returned: record.ended, outcome: record.outcome)
  }

  /// Appends an operation; operations may come in any order. A return time before the invocation is clamped to the
  /// invocation.
  package mutating func append(
    _ operation: Operation, client: ClientID, sequence: SequenceNumber,
    consistency: ReadConsistency = .linearizable, invoked: Instant, returned: Instant,
    outcome: CommandRecord.Outcome
  ) {
    var start = invoked
    var isOpen = false
    switch outcome {
    case .failed:
      counts.failed += 1
      return
    case .ok:
      switch consistency {
      case .linearizable: break
      case .bounded where boundedAge != nil || !operation.isRead:
        if operation.isRead, let boundedAge { start = max(.zero, invoked - boundedAge) }
      case .bounded, .local:
        guard operation.isRead else { break }
        counts.localReads += 1
        return
      }
    case .unknown:
      guard !operation.isRead else {
        counts.unknownReads += 1
        return
      }
      counts.open += 1
      isOpen = true
    }
    counts.checked += 1
    // The maximum time is reserved for operations that never return.
    let began = min(start.nanoseconds, .max - 1)
    let ended = isOpen ? .max : max(began, min(returned.nanoseconds, .max - 1))
    func appendStep(_ key: Key, _ step: HistoryStep) {
      operations.append(
        HistoryOperation(
          client: client.rawValue, sequence: sequence.rawValue, invoked: began, returned: ended,
          key: number(of: key), step: step))
    }
    guard let keys = operation.severalKeys else {
      let step = if case .ok(let result) = outcome { step(operation, result) } else { openStep(operation) }
      return appendStep(operation.key, step)
    }
    var seen: Set<Key> = []
    let distinct = Set(keys).count
    for place in keys.indices.reversed() where seen.insert(keys[place]).inserted {
      let step =
        if case .ok(let result) = outcome {
          step(operation, result, at: place, distinct: distinct)
        } else {
          openStep(operation, at: place)
        }
      appendStep(keys[place], step)
    }
  }

  /// The bytes of a value; nil for an absent key.
  func bytes(of value: ValueNumber) -> [UInt8]? {
    value == 0 ? nil : ValuePadding.expanded(values.strings[Int(value) - 1])
  }

  private mutating func number(of value: Value?) -> ValueNumber {
    value.map { values.number(of: ValuePadding.compacted($0)) + 1 } ?? 0
  }

  /// The step implied by an operation and its result.
  private mutating func step(_ operation: Operation, _ result: OperationResult) -> HistoryStep {
    switch (operation, result) {
    case (.get, .value(let value)): .observe(number(of: value))
    case (.put(_, let value), .stored): .write(number(of: value))
    case (.put, .refused(.tooLarge)), (.append, .refused(.tooLarge)), (.increment, .refused(.tooLarge)): .nothing
    case (.delete, .deleted(existed: true)): .remove
    case (.delete, .deleted(existed: false)): .observe(0)
    case (.compareAndSwap(_, let expected, let new), .swapped(true, nil)):
      .exchange(number(of: expected), number(of: new))
    case (.compareAndSwap(_, let expected, _), .swapped(false, let found)):
      found == expected ? .impossible : .observe(number(of: found))
    case (.compareAndSwap(_, let expected, _), .refused(.tooLarge)): .observe(number(of: expected))
    case (.increment(_, let amount), .incremented(let sum)): .increment(by: amount, to: sum)
    case (.increment, .refused(.notAnInteger)): .observeText
    case (.increment(_, let amount), .refused(.overflow)): .observeOverflow(by: amount)
    case (.append(_, let bytes), .appended(let length)): .append(number(of: bytes), length: Int64(length))
    case (.length, .length(let length)): .observeLength(Int64(length))
    case (.exchange(_, let new, let condition), .exchanged(true, let old)) where condition.holds(for: old):
      .exchange(number(of: old), number(of: new))
    case (.exchange(_, _, let condition), .exchanged(false, let old)) where !condition.holds(for: old):
      .observe(number(of: old))
    case (.exchange(_, _, .ifAbsent), .refused(.tooLarge)): .observe(0)
    case (.exchange, .refused(.tooLarge)): .nothing
    default: .impossible
    }
  }

  /// The step that a multi-key operation implies for its key at index `place`.
  private mutating func step(
    _ operation: Operation, _ result: OperationResult, at place: Int, distinct: Int
  ) -> HistoryStep {
    switch (operation, result) {
    case (.getMany(let keys), .values(let values)) where values.count == keys.count:
      .observe(number(of: values[place]))
    case (.countPresent(let keys), .present(let count)) where (0...keys.count).contains(count):
      count == 0 ? .observe(0) : .nothing
    case (.putMany(let pairs), .stored): .write(number(of: pairs.elements[place].value))
    case (.putMany, .refused(.tooLarge)): .nothing
    case (.deleteMany, .removed(let count)) where (0...distinct).contains(count):
      count == 0 ? .observe(0) : count == distinct ? .remove : .write(0)
    default: .impossible
    }
  }

  private mutating func openStep(_ operation: Operation, at place: Int) -> HistoryStep {
    switch operation {
    case .putMany(let pairs): .write(number(of: pairs.elements[place].value))
    case .deleteMany: .write(0)
    default: .nothing
    }
  }

  private mutating func openStep(_ operation: Operation) -> HistoryStep {
    switch operation {
    case .get, .length, .getMany, .countPresent, .putMany, .deleteMany, .transaction, .machine: .nothing
    // An exchange that requires an existing value is treated as unconditional, which rejects fewer histories.
    case .exchange(_, let new, .ifAbsent): .exchange(0, number(of: new))
    case .exchange(_, let new, _): .write(number(of: new))
    case .put(_, let value): .write(number(of: value))
    case .delete: .write(0)
    case .compareAndSwap(_, let expected, let new): .exchange(number(of: expected), number(of: new))
    case .increment(_, let amount): .incrementUnseen(by: amount)
    case .append(_, let bytes): .appendUnseen(number(of: bytes))
    }
  }
}

/// One operation of a history, stored as plain integers.
struct HistoryOperation: Sendable {
  var client: UInt64
  var sequence: UInt64
  /// Nanoseconds.
  var invoked: Int64
  /// Nanoseconds; `Int64.max` when the outcome is unknown.
  var returned: Int64
  var key: Int32
  var step: HistoryStep

  /// Whether the operation may take effect at any time after its invocation, or never.
  var isOpen: Bool { returned == .max }
}

/// The state that an operation demands (its precondition) and the state that it produces when it takes effect.
enum HistoryStep: Hashable, Sendable {
  /// Changes nothing and demands nothing: a write rejected as too large.
  case nothing
  /// Demands that the key holds a value, or is absent: a read, a failed swap, a delete that found nothing.
  case observe(ValueNumber)
  /// Demands a length; an absent key has length 0.
  case observeLength(Int64)
  /// Demands a value that is not an integer: a rejected increment.
  case observeText
  /// Demands an integer that would overflow: a rejected increment.
  case observeOverflow(by: Int64)
  /// Demands nothing, and sets a value or makes the key absent.
  case write(ValueNumber)
  /// Demands one value and produces another.
  case exchange(ValueNumber, ValueNumber)
  /// Demands any value and makes the key absent.
  case remove
  /// An increment with a known result.
  case increment(by: Int64, to: Int64)
  /// An increment with an unknown result.
  case incrementUnseen(by: Int64)
  /// An append with a known resulting length.
  case append(ValueNumber, length: Int64)
  /// An append with an unknown resulting length.
  case appendUnseen(ValueNumber)
  /// A result that the operation can never return.
  case impossible

  /// Whether the step never changes any state.
  var isObservation: Bool {
    switch self {
    case .nothing, .observe, .observeLength, .observeText, .observeOverflow, .impossible: true
    default: false
    }
  }
}
