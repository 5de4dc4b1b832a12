import Raft

/// What groups that share a log ask of the disk in one turn: the bytes of one entry of that log.
///
/// Each group's part is a section: its size in four bytes, the group's number in two, and what it is in two. Then come records as every
/// log has them, or a snapshot behind the header that its file would have.
package struct GroupSections: ~Copyable {
  /// What a section holds.
  enum Kind: UInt16 {
    /// Writes of the group's node.
    case writes = 0
    /// A snapshot of its own, and one that replaces its log.
    case snapshot = 1
    case replacement = 2
  }

  /// The bytes of a section before what it holds.
  static let head = BatchBuffer.header

  private var buffer = BatchBuffer()
  private var bytes: [UInt8] = []

  /// No sections.
  package init() {}

  /// Whether nothing was asked for.
  package var isEmpty: Bool { bytes.isEmpty }
  /// How many bytes the sections have.
  package var count: Int { bytes.count }

  /// Adds writes of a group, in order.
  package mutating func add(_ writes: ContiguousArray<Write>, of group: GroupID) {
    guard !writes.isEmpty else { return }
    for write in writes { buffer.put(write) }
    let start = bytes.count
    buffer.append(to: &bytes)
    buffer.removeAll()
    endSection(.writes, of: group, from: start)
  }

  /// The section of a snapshot of a group by itself.
  package static func section(for save: SnapshotSave, of group: GroupID) throws(StorageError) -> [UInt8] {
    var sections = GroupSections()
    sections.bytes.reserveCapacity(save.content.count + 1_024)
    try sections.add(save, of: group)
    return sections.take()
  }

  /// Adds a snapshot of a group, which follows on the writes before it.
  package mutating func add(_ save: SnapshotSave, of group: GroupID) throws(StorageError) {
    let start = bytes.count
    bytes.append(contentsOf: repeatElement(0, count: GroupSections.head))
    bytes.append(contentsOf: SnapshotFile.header(save.description, number: 0, content: save.content.count))
    var place = 0
    while place < save.content.count {
      let part = try save.content.part(from: place, limit: 1 << 20)
      bytes.append(contentsOf: part)
      place += part.count
    }
    endSection(save.replacesLog ? .replacement : .snapshot, of: group, from: start)
  }

  private mutating func endSection(_ kind: Kind, of group: GroupID, from start: Int) {
    let count = bytes.count - start
    bytes.withUnsafeMutableBytes { buffer in
      let head = buffer.baseAddress! + start
      head.put(UInt32(count), at: 0)
      head.put(group.rawValue, at: 4)
      head.put(kind.rawValue, at: 6)
    }
  }

  /// Takes out all sections.
  package mutating func take() -> [UInt8] {
    defer { bytes = [] }
    return bytes
  }
}
