import Raft

/// The replicated state of an application's own ``StateMachine``: the machine and its clients' sessions.
package struct MachineState: ReplicatedState {
  package typealias Restorer = MachineRestorer

  package let limits: StoreLimits
  package var appliedIndex = LogIndex.zero
  package var sessions: SessionTable<MachineResult>
  package internal(set) var machine: HostedMachine

  package init(_ setup: InitialMachine) {
    limits = setup.limits
    sessions = SessionTable(capacity: limits.sessions)
    machine = HostedMachine(setup.machine)
  }

  package mutating func execute(_ operation: MachineOperation) -> MachineResult {
    operation.call.map { machine.execute($0, limit: limits.valueBytes) } ?? .bytes([])
  }

  package func answer(_ query: [UInt8]?) -> MachineResult {
    query.map { machine.answer($0, limit: limits.valueBytes) } ?? .bytes([])
  }

  package static var pipelinesReads: Bool { false }

  package func addFootprint(of operation: MachineOperation, to footprint: inout Footprint) {
    machine.addFootprint(of: operation.batchedCommand.map { .command($0) }, to: &footprint)
  }

  package func addFootprint(ofQuery query: [UInt8]?, to footprint: inout Footprint) {
    machine.addFootprint(of: query.map { .query($0) }, to: &footprint)
  }

  package var appliesBatches: Bool { true }

  package mutating func execute(batch: [[UInt8]]) -> [MachineResult] {
    machine.execute(batch: batch, limit: limits.valueBytes)
  }

  package var snapshotLayout: SnapshotLayout {
    SnapshotLayout(version: SnapshotFormat.versionWithMachine, afterSessions: [MachineSection(machine, limits)])
  }
}

extension InitialMachine: StateSetup {
  package var limits: StoreLimits { StoreLimits() }
  package var mayFail: Bool { false }
  package var inMemory: InitialMachine { self }
}

/// Restores a ``MachineState``. Version 1 is the empty snapshot that a joining node starts from.
package struct MachineRestorer: SectionRestorer {
  private let version: UInt8
  private var reader = MachineSectionReader()

  package init(version: UInt8, _ setup: InitialMachine) { self.version = version }

  package var extraFrameBytes: Int { 0 }
  package var awaitsFramesBeforeSessions: Bool { false }
  package var isComplete: Bool { !reader.isWithinPart }

  package mutating func begin(_ header: SnapshotHeader, at offset: Int, in state: inout MachineState)
    throws(SnapshotError)
  {
    guard header.entries == 0, header.records == nil else { throw .refused("the snapshot is of a key-value store") }
  }

  package mutating func restore(_ frame: SnapshotFrame, into state: inout MachineState) throws(SnapshotError) {
    guard frame.kind == MachineSection.frameKind else { throw frame.unknownKind }
    guard frame.followsSessions, version == SnapshotFormat.versionWithMachine else {
      throw .wrongOrder(offset: frame.offset)
    }
    try reader.restore(frame, into: &state.machine)
  }

  package mutating func finish(_ state: inout MachineState, at offset: Int) {}
}
