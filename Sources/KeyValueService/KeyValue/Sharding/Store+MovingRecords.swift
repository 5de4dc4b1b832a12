import Raft

/// Migration of collections and expiry times between groups.
extension Store {
  /// Removes and returns the records of keys that move to other groups. A collection's record precedes those of its
  /// elements.
  mutating func setAsideRecords(for target: (Key) -> GroupID?) -> [GroupID: [MovedPart.Entry]] {
    guard records != nil else { return [:] }
    var leaving: [(group: GroupID, name: RecordName, value: [UInt8])] = []
    for kind in [RecordName.Kind.collection, .deadline] {
      records!.walk(RecordRange(kind)) { name, value in
        let key = kind == .collection ? name.key : Key(Array(name.bytes.dropFirst()))
        if let group = target(key) { leaving.append((group, name, value)) }
        return true
      }
    }
    var found: [GroupID: [MovedPart.Entry]] = [:]
    for record in leaving {
      found[record.group, default: []].append(MovedPart.Entry(key: Key(record.name.bytes), value: record.value))
      if let collection = StoredCollection(record.value), record.name.kind == .collection {
        var elements: [RecordName] = []
        records!.walk(RecordRange(elementsOf: collection.number)) { name, value in
          elements.append(name)
          found[record.group]!.append(MovedPart.Entry(key: Key(name.bytes), value: value))
          return true
        }
        for name in elements { records!.remove(name) }
        records!.remove(record.name)
      } else {
        records!.setDeadline(nil, of: Key(Array(record.name.bytes.dropFirst())))
      }
    }
    return found
  }

  mutating func install(_ record: MovedPart.Entry) {
    if records == nil { records = Records(in: tables) }
    let name = RecordName(record.key.bytes)
    if name.kind == .deadline {
      records!.setDeadline(Int64(bitPattern: record.value.bigEndian(at: 0)), of: Key(Array(name.bytes.dropFirst())))
    } else {
      records!.set(name, record.value)
    }
  }
}
