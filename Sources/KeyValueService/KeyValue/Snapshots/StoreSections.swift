/// The kinds of a store's frames in a snapshot.
///
/// Before the sessions come the entries in strictly ascending key order, the prepared keys that are absent, and the
/// records in strictly ascending name order. After them come the pieces of the shard's encoding, if keys were ever
/// moved. A snapshot stores only the changes to prepared keys, so it must be restored over the same prepared keys.
enum StoreFrame: UInt8 {
  case entry = 2
  case shard = 5
  case removed = 6
  case record = 7
}

extension Store {
  package var snapshotLayout: SnapshotLayout {
    let removed = (prepared?.removed.sorted() ?? []).makeIterator()
    var before: [any SnapshotSection] = [
      EntrySection(entries: table.inOrder()), ItemSection(.removed, removed) { $1.key($0) },
    ]
    if let records {
      before.append(
        ItemSection(.record, records.inOrder()) { record, writer in
          writer.bytes(record.name.bytes)
          writer.bytes(record.value)
        })
    }
    let (bytes, piece) = (shard?.encoded() ?? [], SnapshotFormat.pieceBytes(limits))
    let starts = stride(from: 0, to: bytes.count, by: piece).makeIterator()
    var after: [any SnapshotSection] = [
      ItemSection(.shard, starts) { $1.bytes(Array(bytes[$0..<min($0 + piece, bytes.count)])) }
    ]
    var version = records == nil ? SnapshotFormat.version : SnapshotFormat.versionWithRecords
    if let machine {
      after.append(MachineSection(machine, limits))
      version = SnapshotFormat.versionWithMachine
    }
    return SnapshotLayout(
      version: version, entries: table.count, records: records.map { (UInt64($0.count), $0.clock) },
      beforeSessions: before, afterSessions: after)
  }
}

/// A specialised section for the entries, which are numerous: it avoids allocation and dynamic dispatch per entry.
private struct EntrySection: SnapshotSection {
  var entries: Table.Entries

  mutating func write(to frames: inout SnapshotFrames) -> Bool {
    repeat {
      guard let (key, value) = entries.next() else { return false }
      frames.add(StoreFrame.entry.rawValue, size: ByteWriter.size(ofKey: key) + ByteWriter.size(ofBytes: value)) {
        $0.key(key)
        $0.bytes(value)
      }
    } while !frames.isFull
    return true
  }
}

/// One frame for each item.
private struct ItemSection<Items: IteratorProtocol & Sendable>: SnapshotSection {
  private let kind: StoreFrame
  private var items: Items
  private let encode: @Sendable (Items.Element, inout ByteWriter) -> Void

  init(_ kind: StoreFrame, _ items: Items, _ encode: @escaping @Sendable (Items.Element, inout ByteWriter) -> Void) {
    (self.kind, self.items, self.encode) = (kind, items, encode)
  }

  mutating func write(to frames: inout SnapshotFrames) -> Bool {
    guard let item = items.next() else { return false }
    frames.add(kind.rawValue) { encode(item, &$0) }
    return true
  }
}
