import Raft

/// One turn's writes and snapshots of the groups that share a log: the payload of one entry of that log.
///
/// Each group's part is a section: its size (4 bytes), the group ID (2 bytes) and its kind (2 bytes). Then follow
/// either ordinary log records, or a snapshot preceded by its file header.
package struct GroupSections: ~Copyable {
  /// What a section holds.
  enum Kind: UInt16 {
    /// Writes of the group's node.
    case writes = 0
    /// A snapshot that the group took itself, and one that replaces its log.
    case snapshot = 1
    case replacement = 2
  }

  /// The size of a section's header in bytes.
  static let head = BatchBuffer.header

  private var buffer = BatchBuffer()
  private var bytes: [UInt8] = []

  package init() {}

  package var isEmpty: Bool { bytes.isEmpty }
  /// The total size of the sections in bytes.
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

  /// Encodes a group's snapshot as a standalone section.
  package static func section(for save: SnapshotSave, of group: GroupID) throws(StorageError) -> [UInt8] {
    var sections = GroupSections()
    sections.bytes.reserveCapacity(save.content.count + 1_024)
    try sections.add(save, of: group)
    return sections.take()
  }

  /// Adds a group's snapshot, ordered after the preceding writes.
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

  /// Removes and returns all sections.
  package mutating func take() -> [UInt8] {
    defer { bytes = [] }
    return bytes
  }
}
