/// A client operation on the key-value store.
package enum Operation: Hashable, Sendable {
  /// Reads a key.
  case get(Key)
  /// Stores a value.
  case put(Key, Value)
  /// Removes a key.
  case delete(Key)
  /// Stores `new` if the key holds `expected` (nil: is absent). Boxed, so that it does not enlarge the other cases.
  indirect case compareAndSwap(Key, expected: Value?, new: Value)
  /// Adds to a decimal integer; an absent key counts as 0.
  case increment(Key, by: Int64)
  /// Appends bytes to the value; an absent key counts as empty.
  case append(Key, Value)
  /// Stores a value if the condition holds, and returns the previous value.
  case exchange(Key, Value, PutCondition)
  /// Reads the length of a value; an absent key counts as empty.
  case length(Key)
  /// Reads several keys atomically.
  case getMany(NonEmpty<Key>)
  /// Counts the keys that have a value. A repeated key counts each time.
  case countPresent(NonEmpty<Key>)
  /// Stores several values atomically. If a key is repeated, its last value wins.
  case putMany(NonEmpty<KeyedValue>)
  /// Removes several keys.
  case deleteMany(NonEmpty<Key>)
  /// Executes a Redis transaction, or a Redis command that has no case of its own.
  indirect case transaction(Transaction)
  /// Calls the state machine that the store hosts.
  case machine(MachineCall)

  /// The operation's key, or the first of its keys.
  @inlinable
  package var key: Key {
    switch self {
    case .get(let key), .put(let key, _), .delete(let key), .compareAndSwap(let key, _, _), .increment(let key, _),
      .append(let key, _), .exchange(let key, _, _), .length(let key):
      key
    case .getMany(let keys), .countPresent(let keys), .deleteMany(let keys): keys.first
    case .putMany(let pairs): pairs.first.key
    case .transaction(let transaction): transaction.firstKey ?? Key([])
    case .machine: Key([])
    }
  }

  /// The keys of a multi-key operation, in order; nil for a single-key operation.
  package var severalKeys: [Key]? {
    switch self {
    case .getMany(let keys), .countPresent(let keys), .deleteMany(let keys): keys.elements
    case .putMany(let pairs): pairs.elements.map(\.key)
    case .transaction(let transaction): transaction.keys
    case .get, .put, .delete, .compareAndSwap, .increment, .append, .exchange, .length, .machine: nil
    }
  }

  /// The operation as a read-only query; nil if it may write.
  @inlinable
  package var query: Query? {
    switch self {
    case .get(let key): .value(key)
    case .length(let key): .length(key)
    case .getMany(let keys): .values(keys)
    case .countPresent(let keys): .presence(keys)
    case .transaction(let transaction): transaction.isRead ? .transaction(transaction) : nil
    case .machine(.ask(let query)): .machine(query)
    case .put, .delete, .compareAndSwap, .increment, .append, .exchange, .putMany, .deleteMany, .machine(.submit): nil
    }
  }

  /// Whether the operation is read-only.
  @inlinable
  package var isRead: Bool {
    switch self {
    case .get, .length, .getMany, .countPresent, .machine(.ask): true
    case .transaction(let transaction): transaction.isRead
    case .put, .delete, .compareAndSwap, .increment, .append, .exchange, .putMany, .deleteMany, .machine(.submit): false
    }
  }
}

/// When an ``Operation/exchange(_:_:_:)`` stores its value.
package enum PutCondition: UInt8, Hashable, Sendable, CaseIterable {
  /// Unconditionally.
  case always = 0
  /// When the key has no value.
  case ifAbsent = 1
  /// When the key has a value.
  case ifPresent = 2

  /// Whether the condition holds for the key's current value.
  package func holds(for found: Value?) -> Bool {
    switch self {
    case .always: true
    case .ifAbsent: found == nil
    case .ifPresent: found != nil
    }
  }
}
