import RaftKeyValue

/// The sequential specification of one key, which histories are checked against, written as simply as possible.
///
/// The checker's search works on IDs instead of values; tests compare both, and the replicated store, with this model.
package struct RegisterModel: Hashable, Sendable {
  /// What the key holds; nil when it is absent.
  package var value: Value?

  /// A key that holds a value, or is absent.
  package init(_ value: Value? = nil) { self.value = value }

  /// Executes one operation, ignoring key names: every key of a multi-key operation is this key. Sizes are unlimited.
  package mutating func execute(_ operation: Operation) -> OperationResult {
    switch operation {
    case .get:
      return .value(value)
    case .put(_, let new):
      value = new
      return .stored
    case .delete:
      defer { value = nil }
      return .deleted(existed: value != nil)
    case .compareAndSwap(_, let expected, let new):
      guard value == expected else { return .swapped(false, found: value) }
      value = new
      return .swapped(true, found: nil)
    case .increment(_, let amount):
      var numeral = Numeral()
      numeral.append(value ?? [UInt8(ascii: "0")])
      guard let old = numeral.value else { return .refused(.notAnInteger) }
      let (sum, overflow) = old.addingReportingOverflow(amount)
      guard !overflow else { return .refused(.overflow) }
      value = Array(String(sum).utf8)
      return .incremented(sum)
    case .append(_, let bytes):
      value = (value ?? []) + bytes
      return .appended(length: value!.count)
    case .exchange(_, let new, let condition):
      let old = value
      guard condition.holds(for: old) else { return .exchanged(false, old: old) }
      value = new
      return .exchanged(true, old: old)
    case .length:
      return .length(value?.count ?? 0)
    case .getMany(let keys):
      return .values(Array(repeating: value, count: keys.count))
    case .countPresent(let keys):
      return .present(value == nil ? 0 : keys.count)
    case .putMany(let pairs):
      value = pairs.elements.last?.value
      return .stored
    case .deleteMany:
      defer { value = nil }
      return .removed(value == nil ? 0 : 1)
    // Workloads never generate these; this result makes a history that contains one fail the check.
    case .transaction, .machine:
      return .refused(.wrongType)
    }
  }
}
