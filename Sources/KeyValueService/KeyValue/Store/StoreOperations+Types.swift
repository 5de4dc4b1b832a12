/// String operations in a store whose keys may hold collections or expire.
extension Store {
  /// Returns the result if the operation is a delete or hits a collection. Otherwise does the extra work that the plain
  /// operation omits: overwriting a value also removes a collection, and clears the expiry time.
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

  /// Removes the key's collection and expiry time, which setting a string would leave behind.
  private mutating func clear(_ key: Key) {
    records!.setDeadline(nil, of: key)
    if records!.collectionCount > 0, length(of: key) == nil { removeCollection(key) }
  }

  /// Checks for a string first: strings are the common case, and a collection lookup has to build a record name.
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
