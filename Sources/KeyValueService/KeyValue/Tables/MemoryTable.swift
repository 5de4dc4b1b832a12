import ProcessIntrinsics

/// Keys in memory, in a hash table of many small parts.
///
/// The table is copy-on-write per part: the first write after a copy costs one reference per part, and each part is
/// copied on its own first write. Values are never copied. So a snapshot can be encoded from a copy, on another thread
/// if the host has one, while commands are applied. A write never waits for a full rehash either: when the load is too
/// high, one part is split (linear hashing).
struct MemoryTable: KeyTable {
  private(set) var parts: ContiguousArray<TablePart> = [TablePart()]
  /// The number of parts at the start of the current round of linear hashing. Parts are split in order until their
  /// number has doubled.
  private(set) var round = 1
  private(set) var count = 0
  /// The bytes of all keys and values.
  private(set) var byteCount = 0

  /// The maximum average number of entries per part.
  private static let entriesPerPart = 64

  var failure: StateFailure? { nil }

  @inline(__always)
  private func part(of place: UInt64) -> Int {
    let part = Int(truncatingIfNeeded: place) & (2 * round - 1)
    return part < parts.count ? part : part - round
  }

  func value(of key: Key) -> Value? {
    let place = key.place
    return parts[part(of: place)].withSlot(of: key, at: place) { $1.pointee!.value }
  }

  func length(of key: Key) -> Int? {
    let place = key.place
    return parts[part(of: place)].withSlot(of: key, at: place) { $1.pointee!.value.count }
  }

  /// Prefetches the memory needed to set a key.
  func prefetch(_ key: Key) {
    let place = key.place
    parts[part(of: place)].prefetch(place, bytes: 64)
  }

  /// The same for many keys, batched by level of indirection; see ``KeyOrder/prefetch(ahead:values:)``.
  func prefetch(_ entries: ContiguousArray<KeyedValue>) {
    withUnsafeTemporaryAllocation(of: UInt64.self, capacity: entries.count) { places in
      for entry in entries.indices { places.initializeElement(at: entry, to: entries[entry].key.place) }
      parts.withUnsafeBufferPointer { parts in
        for place in places { memory_prefetch(parts.baseAddress! + part(of: place), 1) }
      }
      // The probe for an absent key continues until it finds a free slot.
      for place in places { parts[part(of: place)].prefetch(place, bytes: 192) }
    }
  }

  mutating func set(_ key: Key, _ value: Value, hash: UInt64) -> UInt64? {
    let place = key.place
    let part = part(of: place)
    if let slot = parts[part].slot(of: key, at: place) {
      return parts[part].replace(slot, with: value, hash: hash, counting: &byteCount)
    }
    byteCount &+= key.count &+ value.count
    parts[part].insert(TablePart.Entry(key: key, place: place, value: value, hash: hash))
    count += 1
    if count > parts.count * MemoryTable.entriesPerPart { split() }
    return nil
  }

  private mutating func split() {
    let (new, mask) = (parts.count, 2 * round - 1)
    parts.append(parts[new - round].split { Int(truncatingIfNeeded: $0) & mask == new })
    if parts.count == 2 * round { round = parts.count }
  }

  mutating func append(_ bytes: [UInt8], to key: Key, upTo limit: Int) -> TableAppend {
    let place = key.place
    let part = part(of: place)
    guard let slot = parts[part].slot(of: key, at: place) else { return .absent }
    let (length, overflow) = parts[part].slots[slot]!.value.count.addingReportingOverflow(bytes.count)
    guard !overflow, length <= limit else { return .tooLong }
    byteCount += bytes.count
    let hashes = parts[part].append(bytes, to: slot)
    return .appended(length: length, old: hashes.old, new: hashes.new)
  }

  mutating func remove(_ key: Key) -> UInt64? {
    let place = key.place
    let part = part(of: place)
    guard let slot = parts[part].slot(of: key, at: place) else { return nil }
    count -= 1
    byteCount -= key.count + parts[part].slots[slot]!.value.count
    return parts[part].remove(slot)
  }

  func sortedKeys(where isWanted: (Key) -> Bool) -> [Key] {
    let order = KeyOrder(parts, where: isWanted)
    return order.positions.indices.map { order.withEntry(at: $0) { $0.pointee!.key } }
  }

  func inOrder() -> Entries { Entries(parts) }

  /// An iterator over a point-in-time view of the entries.
  struct Entries: IteratorProtocol, Sendable {
    private let order: KeyOrder
    private var taken = 0

    fileprivate init(_ parts: ContiguousArray<TablePart>) { order = KeyOrder(parts) { _ in true } }

    mutating func next() -> (key: Key, value: Value)? {
      guard taken < order.positions.count else { return nil }
      defer { taken += 1 }
      order.prefetch(ahead: taken, values: true)
      return order.withEntry(at: taken) { ($0.pointee!.key, $0.pointee!.value) }
    }
  }
}
