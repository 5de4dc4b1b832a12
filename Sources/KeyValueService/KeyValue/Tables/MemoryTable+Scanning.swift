import Raft

/// Cursor-based scans of a changing table. As in Redis, a key that exists throughout a scan is returned.
extension MemoryTable {
  /// Tags this process's cursors. The key layout differs between processes, so a cursor from another one restarts the
  /// scan: keys may be repeated, but are not missed.
  private static let process = Key([]).place & 0xFFF
  private static let positionBits: UInt64 = 32

  /// Visits the page at a cursor, and returns the next cursor, or zero at the end.
  ///
  /// Parts are visited in bit-reversed order of their numbers, so that when a visited part is split, both halves remain
  /// behind the cursor.
  func page(from cursor: UInt64, count: Int, _ visit: (Key) -> Void) -> UInt64 {
    let isOurs = cursor >> MemoryTable.positionBits == MemoryTable.process
    var position = isOurs ? UInt32(truncatingIfNeeded: cursor) : 0
    let mask = UInt32(round - 1)
    var seen = 0
    repeat {
      let part = Int(position & mask)
      for number in [part, part + round] where number < parts.count {
        for entry in parts[number].slots {
          guard let entry else { continue }
          visit(entry.key)
          seen += 1
        }
      }
      position = (position | ~mask).bitReversed &+ 1
      position = position.bitReversed
    } while position != 0 && seen < count
    return position == 0 ? 0 : MemoryTable.process << MemoryTable.positionBits | UInt64(position)
  }

  /// A random key; nil if the table is empty.
  func randomKey(_ random: inout RandomSource) -> Key? {
    guard count > 0 else { return nil }
    let start = Int(random.next(below: UInt64(parts.count)))
    for step in 0..<parts.count {
      let part = parts[(start + step) % parts.count]
      guard part.count > 0 else { continue }
      let wanted = Int(random.next(below: UInt64(part.count)))
      return part.slots.lazy.compactMap { $0 }.dropFirst(wanted).first?.key
    }
    return nil
  }
}

extension UInt32 {
  fileprivate var bitReversed: UInt32 {
    var (value, result) = (self, UInt32(0))
    for _ in 0..<32 {
      result = result << 1 | value & 1
      value >>= 1
    }
    return result
  }
}

#if RocksDB
  extension Table {
    func page(from cursor: UInt64, count: Int, _ visit: (Key) -> Void) -> UInt64 {
      guard let rocks else { return memory.page(from: cursor, count: count, visit) }
      return rocks.page(from: cursor, visit)
    }

    func randomKey(_ random: inout RandomSource) -> Key? {
      guard let rocks else { return memory.randomKey(&random) }
      // Seeking to a random hash would need keys in hash order, so pick one of the first thousand instead.
      var entries = rocks.inOrder()
      var key: Key?
      for _ in 0...random.next(below: UInt64(max(1, min(rocks.count, 1_000)))) { key = entries.next()?.key ?? key }
      return key
    }
  }

  extension RocksTable {
    /// The number of pages in a scan. The database orders keys only bytewise, and a cursor cannot hold a key, so each
    /// page reads all keys.
    private static let pages: UInt64 = 16

    func page(from cursor: UInt64, _ visit: (Key) -> Void) -> UInt64 {
      for key in sortedKeys(where: { RecordName.order(of: $0) % RocksTable.pages == cursor }) { visit(key) }
      return cursor + 1 < RocksTable.pages ? cursor + 1 : 0
    }
  }
#endif
