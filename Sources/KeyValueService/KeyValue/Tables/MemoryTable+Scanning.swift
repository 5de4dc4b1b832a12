import Raft

/// Going through the keys in pages while the table changes, as Redis does: a key that is there all the time is seen.
extension MemoryTable {
  /// Where keys are differs between processes: a cursor of another one begins anew, so that keys come twice rather than
  /// never.
  private static let process = Key([]).place & 0xFFF
  private static let positionBits: UInt64 = 32

  /// A page from a cursor on, and the cursor of the next page; zero when there is none.
  ///
  /// Parts are taken in the order of their numbers read backwards, from the lowest bit to the highest: when parts are split,
  /// the new ones of those that were seen lie behind the cursor, too.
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

  /// Some key; nil when there is none.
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
  /// The bits in the other order.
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
      // The next one after a random hash of eight would need an order by hashes: one of the first thousand has to do.
      var entries = rocks.inOrder()
      var key: Key?
      for _ in 0...random.next(below: UInt64(max(1, min(rocks.count, 1_000)))) { key = entries.next()?.key ?? key }
      return key
    }
  }

  extension RocksTable {
    /// How many pages there are: the database knows the keys in their own order alone, which no cursor holds, so that each
    /// page looks at all of them.
    private static let pages: UInt64 = 16

    func page(from cursor: UInt64, _ visit: (Key) -> Void) -> UInt64 {
      for key in sortedKeys(where: { RecordName.order(of: $0) % RocksTable.pages == cursor }) { visit(key) }
      return cursor + 1 < RocksTable.pages ? cursor + 1 : 0
    }
  }
#endif
