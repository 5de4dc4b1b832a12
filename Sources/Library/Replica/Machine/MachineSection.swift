import Raft

/// The snapshot section for a state machine. Each part of the machine's snapshot is split into pieces, and its last
/// piece is marked.
package struct MachineSection: SnapshotSection {
  package static let frameKind: UInt8 = 8

  private var parts: MachineParts
  private let pieceBytes: Int
  private var part: (bytes: [UInt8], next: Int)?

  package init(_ machine: HostedMachine, _ limits: StoreLimits) {
    parts = MachineParts(machine.value)
    pieceBytes = SnapshotFormat.pieceBytes(limits)
  }

  package mutating func write(to frames: inout SnapshotFrames) -> Bool {
    guard let (bytes, next) = part ?? parts.next().map({ ($0, 0) }) else { return false }
    let end = min(next + pieceBytes, bytes.count)
    frames.add(MachineSection.frameKind) { writer in
      writer.byte(end == bytes.count ? 1 : 0)
      writer.bytes(Array(bytes[next..<end]))
    }
    part = end == bytes.count ? nil : (bytes, end)
    return true
  }
}

/// Restores a state machine from the frames of a ``MachineSection``.
package struct MachineSectionReader: Sendable {
  /// The pieces of the part that is arriving.
  private var part: [UInt8]?

  package init() {}

  /// Whether a part is incomplete.
  package var isWithinPart: Bool { part != nil }

  /// Adds a piece, and passes the part to the state machine once it is complete.
  package mutating func restore(_ frame: SnapshotFrame, into machine: inout HostedMachine) throws(SnapshotError) {
    let (mark, piece) = try frame.decode { (reader) throws(CodingError) in
      let mark = try reader.byte()
      guard mark <= 1 else { throw .unknownKind(mark) }
      return (mark, try reader.bytes())
    }
    var bytes = part.take() ?? []
    bytes.append(contentsOf: piece)
    guard mark == 1 else { return part = bytes }
    do {
      try machine.value.restore(bytes)
    } catch {
      throw .refused("\(error)")
    }
  }
}

/// An iterator over the parts of a state machine's snapshot.
///
/// An iterator need not be `Sendable`. This one belongs to a single snapshot, which one thread at a time writes.
struct MachineParts: @unchecked Sendable {
  private var iterator: any IteratorProtocol<[UInt8]>

  init(_ machine: any StateMachine) { iterator = MachineParts.parts(of: machine) }

  private static func parts(of machine: some StateMachine) -> any IteratorProtocol<[UInt8]> {
    machine.snapshot().makeIterator()
  }

  mutating func next() -> [UInt8]? { iterator.next() }
}
