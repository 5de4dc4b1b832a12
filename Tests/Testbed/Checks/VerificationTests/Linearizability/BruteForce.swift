import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

@testable import RaftVerification

/// Decides whether a tiny history is linearizable by trying every order of all its operations, whatever their keys,
/// from the definition alone.
enum BruteForce {
  static func isLinearizable(_ records: [CommandRecord], initial: Value? = nil) -> Bool {
    var state: [Key: Value] = [:]
    for record in records { state[record.operation.key] = initial }
    return extend(state, records.filter(\.matters))
  }

  private static func extend(_ state: [Key: Value], _ rest: [CommandRecord]) -> Bool {
    if rest.allSatisfy({ $0.outcome == .unknown }) { return true }
    for (position, record) in rest.enumerated() {
      var others = rest
      others.remove(at: position)
      guard !others.contains(where: { $0.precedes(record) }) else { continue }
      let key = record.operation.key
      guard let left = record.valueLeft(on: state[key]) else { continue }
      var after = state
      after[key] = left
      if extend(after, others) { return true }
    }
    return false
  }
}

/// Straightforward record semantics for the oracles.
extension CommandRecord {
  /// Whether the record constrains anything.
  var matters: Bool {
    switch outcome {
    case .failed: false
    case .unknown: !operation.isRead
    case .ok: !(operation.isRead && consistency == .local)
    }
  }

  /// Whether real-time order requires this operation to come first.
  func precedes(_ other: CommandRecord) -> Bool {
    guard outcome != .unknown else { return false }
    if ended < other.started { return true }
    return ended == other.started && client == other.client && sequence < other.sequence
  }

  /// The key's value after the operation runs on `value`; nil if the recorded result is impossible for that value.
  func valueLeft(on value: Value?) -> Value?? {
    if outcome == .ok(.refused(.tooLarge)) {
      // The size limits are unknown here, so a rejected write proves nothing, except that a swap compares first.
      switch operation {
      case .put, .append, .increment: return .some(value)
      case .compareAndSwap(_, let expected, _): return expected == value ? .some(value) : nil
      case .exchange(_, _, .ifAbsent): return value == nil ? .some(value) : nil
      case .exchange, .putMany: return .some(value)
      case .get, .delete, .length, .getMany, .countPresent, .deleteMany, .transaction, .machine: return nil
      }
    }
    var model = RegisterModel(value)
    let result = model.execute(operation)
    if case .ok(let seen) = outcome, seen != result { return nil }
    return .some(model.value)
  }
}

/// A record on one key, with times in plain numbers.
func record(
  _ client: UInt64, _ sequence: UInt64, _ operation: Operation, _ times: ClosedRange<Int64>,
  _ outcome: CommandRecord.Outcome, _ consistency: ReadConsistency = .linearizable
) -> CommandRecord {
  CommandRecord(
    client: ClientID(client), sequence: SequenceNumber(sequence), site: .init(0), operation: operation,
    consistency: consistency, started: Instant(nanoseconds: times.lowerBound),
    ended: Instant(nanoseconds: times.upperBound), server: nil,
    role: nil, attempts: 1, outcome: outcome)
}

/// A client's first record on one key.
func record(
  _ client: UInt64, _ operation: Operation, _ times: ClosedRange<Int64>, _ outcome: CommandRecord.Outcome,
  _ consistency: ReadConsistency = .linearizable
) -> CommandRecord {
  record(client, 1, operation, times, outcome, consistency)
}

/// The checker's verdict on records.
func verdict(
  of records: [CommandRecord], initial: Value? = nil, limits: LinearizabilityChecker.Limits = .init()
) -> LinearizabilityVerdict {
  var history = History()
  if let initial { history.assume(Key("k"), holds: initial) }
  for record in records { history.append(record) }
  return LinearizabilityChecker(limits: limits).check(history).verdict
}

extension LinearizabilityVerdict {
  /// Whether the history is not linearizable.
  var isViolation: Bool {
    if case .violation = self { true } else { false }
  }
}
