extension ByteWriter {
  mutating func key(_ key: Key) {
    key.withBytes { bytes($0) }
  }

  static func size(ofKey key: Key) -> Int { size(ofVarint: UInt64(key.count)) + key.count }
}

extension ByteReader {
  mutating func key() throws(CodingError) -> Key { try withBytes { Key(copying: $0) } }
}

extension StableHash {
  mutating func combine(_ key: Key) { key.withBytes { combine(UnsafeRawBufferPointer($0)) } }

  mutating func combine(_ result: OperationResult) {
    switch result {
    case .value(let value):
      combine(1)
      combine(value)
    case .stored:
      combine(2)
    case .deleted(let existed):
      combine(existed ? 3 : 4)
    case .swapped(let done, let found):
      combine(done ? 5 : 6)
      combine(found)
    case .incremented(let value):
      combine(7)
      combine(UInt64(bitPattern: value))
    case .appended(let length):
      combine(8)
      combine(UInt64(bitPattern: Int64(length)))
    case .refused(let refusal):
      combine(9)
      combine(UInt64(refusal.rawValue))
    case .exchanged(let done, let old):
      combine(done ? 10 : 11)
      combine(old)
    case .length(let length):
      combine(12)
      combine(UInt64(length))
    case .values(let values):
      combine(13)
      combine(UInt64(values.count))
      for value in values { combine(value) }
    case .present(let count):
      combine(14)
      combine(UInt64(count))
    case .removed(let count):
      combine(15)
      combine(UInt64(count))
    case .reply(let reply):
      combine(16)
      combine(reply.bytes)
    case .machine(let bytes):
      combine(17)
      combine(bytes)
    }
  }
}
