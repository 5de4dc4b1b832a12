import Raft

/// Encodes messages that share the same entries. The entries are encoded at most twice, and copied in one piece for
/// every further message.
///
/// A leader passes the same array of entries to all followers that need them, and to their secretaries. The encoder
/// recognises the last array by its address, and retains it so that the address cannot be reused. A second message
/// shows that the array is shared, so its encoded section is cached for those that follow.
package struct BatchEncoder: Sendable {
  private var entries: [Entry] = []
  private var sectionSize = EntriesSection.headSize
  /// The section of `entries`, once a second message carried them; empty before.
  private var section: [UInt8] = []
  /// Whether `entries` were written since they were recorded.
  private var isWritten = false

  /// The maximum buffer capacity that is kept between batches.
  private static let keptCapacity = 1 << 20

  package init() {}

  /// The size in bytes of a message's frame, including the header.
  package mutating func size(of envelope: Envelope) -> Int {
    let size = FrameHeader.size + Envelope.headSize + envelope.message.fieldsSize
    guard let carried = envelope.message.entries else { return size }
    if carried.isEmpty { return size + EntriesSection.headSize }
    if !isKnown(carried) { remember(carried) }
    return size + sectionSize
  }

  /// Writes the frame that carries a message, and returns its size.
  @discardableResult
  package mutating func write(
    _ envelope: Envelope, group: GroupID, to buffer: UnsafeMutableRawBufferPointer
  ) -> Int {
    guard let carried = envelope.message.entries, !carried.isEmpty else {
      return FrameEncoder.write(envelope, group: group, to: buffer)
    }
    if !isKnown(carried) { remember(carried) }
    var writer = WireWriter(buffer)
    FrameEncoder.writeHead(
      of: envelope, fieldsSize: envelope.message.fieldsSize + sectionSize, group: group, to: &writer)
    if section.isEmpty {
      let start = writer.offset
      EntriesSection.write(carried, size: sectionSize, to: &writer)
      if isWritten { section.append(contentsOf: UnsafeRawBufferPointer(rebasing: buffer[start..<writer.offset])) }
      isWritten = true
    } else {
      writer.raw(section)
    }
    return writer.offset
  }

  /// Releases the last entries, which are otherwise retained until others come.
  package mutating func forget() { remember([]) }

  private func isKnown(_ carried: [Entry]) -> Bool {
    carried.count == entries.count
      && carried.withUnsafeBufferPointer { carried in
        entries.withUnsafeBufferPointer { carried.baseAddress == $0.baseAddress }
      }
  }

  private mutating func remember(_ carried: [Entry]) {
    entries = carried
    sectionSize = EntriesSection.size(of: carried)
    section.removeAll(keepingCapacity: section.capacity <= BatchEncoder.keptCapacity)
    isWritten = false
  }
}
