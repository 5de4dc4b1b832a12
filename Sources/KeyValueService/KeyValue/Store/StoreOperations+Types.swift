/// What operations of strings do where keys may hold collections, or expire.
extension Store {
  /// Answers an operation that a collection decides, and else does what the operation leaves out: whatever replaces a value
  /// replaces a collection, too, and lets the key stay.
  mutating func prepare(_ operation: Operation) -> OperationResult? {
    switch operation {
    case .get(let key), .length(let key), .compareAndSwap(let key, _, _), .append(let key, _):
      return holdsCollection(key) ? .refused(.wrongType) : nil
    case .put(let key, let value):
      if fits(key, value.count) { clear(key) }
    case .putMany(let pairs):
      guard pairs.elements.allSatisfy({ fits($0.key, $0.value.count) }) else { return nil }
      for pair in pairs.elements { clear(pair.key) }
    case .exchange(let key, let value, let condition):
      if holdsCollection(key) { return exchangeCollection(key, value, condition) }
      if records!.earliestDeadline != nil, fits(key, value.count), condition.holds(for: read(key)) {
        records!.setDeadline(nil, of: key)
      }
    case .delete(let key): return .deleted(existed: removeAny(key))
    case .deleteMany(let keys): return .removed(keys.elements.reduce(0) { removeAny($1) ? $0 + 1 : $0 })
    case .increment, .getMany, .countPresent, .transaction, .machine: break
    }
    return nil
  }

  /// Removes what would outlive a new string: a collection, or when the key expires.
  private mutating func clear(_ key: Key) {
    records!.setDeadline(nil, of: key)
    if records!.collectionCount > 0, length(of: key) == nil { removeCollection(key) }
  }

  /// Strings come first: they are the most, and looking for a collection makes its name.
  private func holdsCollection(_ key: Key) -> Bool {
    records!.collectionCount > 0 && length(of: key) == nil && collection(key) != nil
  }

  private mutating func exchangeCollection(
    _ key: Key, _ value: Value, _ condition: PutCondition
  ) -> OperationResult {
    switch condition {
    // An unconditional put returns the old value, which must be a string.
    case .always: return .refused(.wrongType)
    case .ifAbsent: return .exchanged(false, old: nil)
    case .ifPresent:
      guard fits(key, value.count) else { return .refused(.tooLarge) }
      removeAny(key)
      set(key, value)
      return .exchanged(true, old: nil)
    }
  }
}

extension Transaction {
  /// The operation that does the same in a store without transactions, for groups that have none: `SET` with options, as
  /// long as the key is not to expire. Nil when there is none.
  package var plainOperation: Operation? {
    guard calls.count == 1, !isQueued, watched.isEmpty, calls[0].command == .set,
      let options = try? SetOptions(Arguments(calls[0].arguments)), options.expiry == nil
    else { return nil }
    let (key, value) = (Key(calls[0].arguments[0]), calls[0].arguments[1])
    return options.condition == .always && !options.answersOld
      ? .put(key, value) : .exchange(key, value, options.condition)
  }
}
