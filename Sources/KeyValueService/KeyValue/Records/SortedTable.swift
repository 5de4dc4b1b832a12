/// In-memory records ordered by name: a sequence of parts, each a sorted array.
///
/// Copy-on-write in two levels: the first write after a copy costs one reference per part, and each part is copied on
/// its own first write. So the cost of an operation depends on what it touches, not on the size of the collection.
struct SortedTable: Sendable {
  struct Entry: Sendable {
    let name: RecordName
    var value: [UInt8]
    /// The hash of name and value.
    var hash: UInt64
  }

  /// A position between two entries.
  private struct Place: Equatable {
    var part: Int
    var slot: Int
  }

  private var parts: ContiguousArray<ContiguousArray<Entry>> = []
  private(set) var count = 0
  var partCount: Int { parts.count }

  /// A larger part is split, and a part smaller than an eighth of this is merged with the next.
  private static let largestPart = 128

  /// The position of a name, or its insertion point.
  private func place(of name: RecordName) -> Place {
    var (low, high) = (0, parts.count)
    while low < high {
      let middle = (low + high) / 2
      if parts[middle][0].name <= name { low = middle + 1 } else { high = middle }
    }
    guard low > 0 else { return Place(part: 0, slot: 0) }
    let part = low - 1
    (low, high) = (0, parts[part].count)
    while low < high {
      let middle = (low + high) / 2
      if parts[part][middle].name < name { low = middle + 1 } else { high = middle }
    }
    return Place(part: part, slot: low)
  }

  private func isAt(_ place: Place, _ name: RecordName) -> Bool {
    place.part < parts.count && place.slot < parts[place.part].count && parts[place.part][place.slot].name == name
  }

  func value(of name: RecordName) -> [UInt8]? {
    let place = place(of: name)
    return isAt(place, name) ? parts[place.part][place.slot].value : nil
  }

  /// Sets a record, and returns the hash of the one that it replaces.
  mutating func set(_ name: RecordName, _ value: [UInt8], hash: UInt64) -> UInt64? {
    let place = place(of: name)
    if isAt(place, name) {
      let old = parts[place.part][place.slot].hash
      parts[place.part][place.slot].value = value
      parts[place.part][place.slot].hash = hash
      return old
    }
    if parts.isEmpty { parts.append([]) }
    insert(Entry(name: name, value: value, hash: hash), at: room(at: place))
    return nil
  }

  /// Moves an insertion point from the end of a part to the start of the next, unless that is full. So a list that
  /// grows at its front fills its first part.
  private func room(at place: Place) -> Place {
    let next = place.part + 1
    guard place.slot == parts[place.part].count, next < parts.count, parts[next].count < SortedTable.largestPart else {
      return place
    }
    return Place(part: next, slot: 0)
  }

  private mutating func insert(_ entry: Entry, at place: Place) {
    parts[place.part].insert(entry, at: place.slot)
    count += 1
    if parts[place.part].count > SortedTable.largestPart { split(place) }
  }

  /// Splits a part in two: at the new entry if it is the first or the last, since more insertions will follow there.
  private mutating func split(_ place: Place) {
    let size = parts[place.part].count
    let cut = place.slot == size - 1 ? size - 1 : place.slot == 0 ? 1 : size / 2
    let upper = ContiguousArray(parts[place.part][cut...])
    parts[place.part].removeSubrange(cut...)
    parts.insert(upper, at: place.part + 1)
  }

  /// Removes a record, and returns its hash.
  mutating func remove(_ name: RecordName) -> UInt64? {
    let place = place(of: name)
    guard isAt(place, name) else { return nil }
    let old = parts[place.part].remove(at: place.slot)
    count -= 1
    if parts[place.part].isEmpty {
      parts.remove(at: place.part)
    } else if parts[place.part].count < SortedTable.largestPart / 8, place.part + 1 < parts.count,
      parts[place.part + 1].count < SortedTable.largestPart / 2
    {
      parts[place.part].append(contentsOf: parts[place.part + 1])
      parts.remove(at: place.part + 1)
    }
    return old.hash
  }

  /// How many records there are in a range.
  func count(in range: RecordRange) -> Int {
    guard range.lower < range.upper else { return 0 }
    let (start, end) = (place(of: range.lower), place(of: range.upper))
    if start.part == end.part { return end.slot - start.slot }
    var found = parts[start.part].count - start.slot + end.slot
    for part in (start.part + 1)..<end.part { found += parts[part].count }
    return found
  }

  /// Iterates over a range, forwards or backwards, while the closure returns true. Skipping the first records takes one
  /// step per part, not per record.
  func walk(
    _ range: RecordRange, backwards: Bool = false, skipping skipped: Int = 0,
    while visit: (RecordName, [UInt8]) -> Bool
  ) {
    guard range.lower < range.upper, !parts.isEmpty else { return }
    let (start, end) = (place(of: range.lower), place(of: range.upper))
    var left = skipped
    for step in 0..<max(0, min(end.part, parts.count - 1) - start.part + 1) {
      let part = backwards ? min(end.part, parts.count - 1) - step : start.part + step
      let first = part == start.part ? start.slot : 0
      let last = part == end.part ? end.slot : parts[part].count
      let size = max(0, last - first)
      if left >= size {
        left -= size
        continue
      }
      for offset in left..<size {
        let slot = backwards ? last - 1 - offset : first + offset
        guard visit(parts[part][slot].name, parts[part][slot].value) else { return }
      }
      left = 0
    }
  }

  func inOrder() -> Entries { Entries(parts: parts) }

  /// An iterator over a point-in-time copy of the records.
  struct Entries: IteratorProtocol, Sendable {
    fileprivate let parts: ContiguousArray<ContiguousArray<Entry>>
    private var place = Place(part: 0, slot: 0)

    fileprivate init(parts: ContiguousArray<ContiguousArray<Entry>>) { self.parts = parts }

    mutating func next() -> (name: RecordName, value: [UInt8])? {
      guard place.part < parts.count else { return nil }
      let entry = parts[place.part][place.slot]
      place.slot += 1
      if place.slot == parts[place.part].count { place = Place(part: place.part + 1, slot: 0) }
      return (entry.name, entry.value)
    }
  }
}
