/// The kinds of operation that a mix is made of.
///
/// The store has no compound operations, so a client performs some kinds in steps, each of which is a command:
/// `read-modify-write` is a get and then a put, as in YCSB; `compare-and-swap` is a get and then a swap from what the
/// get found; a `scan` takes one step for each group that has any of its keys. All steps make one ``OperationRecord``.
package enum OperationKind: String, Hashable, Sendable, CaseIterable {
  /// A get.
  case read
  /// A put of a key that is expected to exist.
  case update
  /// A put of a key that no client has used before.
  case insert
  /// A get, then a put.
  case readModifyWrite = "read-modify-write"
  /// One read of consecutive keys.
  case scan
  /// Removes a key.
  case delete
  /// A get, then a swap from the value found.
  case compareAndSwap = "compare-and-swap"
  /// Adds 1 to a counter; counters have keys of their own.
  case increment
  /// Appends a short mark that names the client and its sequence number.
  case append

  /// Whether operations of this kind are read-only.
  package var isRead: Bool { self == .read || self == .scan }
}
