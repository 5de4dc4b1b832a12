import RaftKeyValue

/// Preloads the initial keys before a run, one batch per operation. Real nodes need this, because their state cannot be
/// set directly.
package struct KeyFilling: Sendable {
  /// What the store may hold already.
  package enum StoreContents: Hashable, Sendable {
    /// Nothing: a batch is one command.
    case empty
    /// Anything: existing keys are left unchanged. A batch's existing keys are counted first; unless all exist, the
    /// batch is written key by key.
    case used
  }

  /// A batch's limits on keys and on value bytes; a single value may exceed the latter.
  private static let (batchKeys, batchBytes) = (256, 256 << 10)

  private let keys: PreparedKeys
  private let contents: StoreContents
  /// Maps keys to groups. A batch's keys belong to one group, and groups are written one after the other.
  private let router: KeyRouter
  private var group = 0
  private var next = 0

  init(_ keys: PreparedKeys, into contents: StoreContents, by router: KeyRouter) {
    self.keys = keys
    self.contents = contents
    self.router = router
    skip()
  }

  /// Whether every batch was handed out.
  var isExhausted: Bool { next == keys.count }

  /// Advances to the next key of the current group, or to the first key of the next group.
  private mutating func skip() {
    guard router.groups.count > 1 else { return }
    while group < router.groups.count {
      while next < keys.count, router.group(of: keys.entry(at: next).key) != router.groups[group] { next += 1 }
      if next < keys.count || group == router.groups.count - 1 { return }
      (group, next) = (group + 1, 0)
    }
  }

  /// The next batch; there must be one.
  mutating func draw() -> OperationSource.Draft {
    var batch: [KeyedValue] = []
    var bytes = 0
    while next < keys.count, batch.count < KeyFilling.batchKeys {
      let entry = keys.entry(at: next)
      bytes += entry.value.count
      if !batch.isEmpty, bytes > KeyFilling.batchBytes { break }
      batch.append(entry)
      next += 1
      skip()
      // The last key of a group ends a batch.
      if next < keys.count, router.group(of: entry.key) != router.groups[group] { break }
    }
    // At least one key was left, so the batch is not empty.
    guard contents == .used else {
      return OperationSource.Draft(kind: .insert, operation: .putMany(NonEmpty(batch)!), continuation: .none)
    }
    return OperationSource.Draft(
      kind: .insert, operation: .countPresent(NonEmpty(batch.map(\.key))!),
      continuation: .fill(next: next - batch.count, end: next))
  }

  /// Continues with the missing keys of a batch.
  func step(
    next: Int, end: Int, after result: OperationResult
  ) -> (operation: Operation, continuation: ClientSlot.Continuation)? {
    if next == end || result == .present(end - next) { return nil }
    let entry = keys.entry(at: next)
    return (.exchange(entry.key, entry.value, .ifAbsent), .fill(next: next + 1, end: end))
  }

  /// How many keys a finished command proves to exist, and how many of these it wrote.
  package static func progress(of command: CommandRecord) -> (present: Int, written: Int) {
    guard case .ok(let result) = command.outcome else { return (0, 0) }
    switch (command.operation, result) {
    case (.putMany(let pairs), .stored): return (pairs.count, pairs.count)
    case (.countPresent(let keys), .present(let count)) where count == keys.count: return (count, 0)
    case (.exchange, .exchanged(let isNew, _)): return (1, isNew ? 1 : 0)
    default: return (0, 0)
    }
  }
}
