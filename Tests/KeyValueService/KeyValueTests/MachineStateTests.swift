import Raft
import RaftWire
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

/// Stores every command and returns the stored length. A command that starts with 255 gets an oversized result.
private struct Journal: StateMachine {
  var commands: [[UInt8]] = []

  mutating func apply(_ command: [UInt8]) -> [UInt8] {
    commands.append(command)
    return command.first == 255 ? [UInt8](repeating: 0, count: (16 << 20) + 1) : [UInt8(commands.count % 256)]
  }
  func answer(_ query: [UInt8]) -> [UInt8] { commands.last ?? [] }
  func snapshot() -> [[UInt8]] { commands }
  mutating func restore(_ part: [UInt8]) { commands.append(part) }
}

/// Release 0.2.0 ran a user's state machine in a store, and `RaftTesting` does: both must agree with `MachineState`.
@Suite("A state machine, standalone and hosted in a store") struct MachineStateTests {
  private let initial = InitialMachine(Journal())

  private func frame(_ frame: WireFrame<some WireState>) -> [UInt8] {
    Array(unsafeUninitializedCapacity: FrameEncoder.size(of: frame)) { buffer, count in
      count = FrameEncoder.write(frame, group: .first, to: UnsafeMutableRawBufferPointer(buffer))
    }
  }

  private func reply<State: WireState>(_ outcome: SessionOutcome<State>) -> [UInt8]? {
    outcome.result.map { result in
      let reply = ReplicaReply<State>(
        client: ClientID(1), sequence: SequenceNumber(1), outcome: .done(result), role: .leader)
      return frame(WireFrame.clientReply(reply))
    }
  }

  private func restore(_ bytes: [UInt8]) throws(SnapshotError) -> MachineState {
    var restorer = StateRestorer<MachineState>(initial)
    try restorer.consume(bytes)
    return try restorer.finish()
  }

  @Test(arguments: 1...5 as ClosedRange<UInt64>) func entriesFramesAndSnapshotsHaveTheSameBytes(seed: UInt64) throws {
    var random = RandomSource(seed: seed)
    var (alone, store) = (MachineState(initial), Store(machine: initial))
    for index in 1...60 as ClosedRange<UInt64> {
      let isOversized = index == 60
      let call = MachineCall.submit(isOversized ? [255] : (0..<random.next(below: 5)).map { UInt8($0) })
      // Some are retries, and some are stale.
      let (client, sequence) = (
        ClientID(random.next(below: 4)), SequenceNumber(isOversized ? 99 : index / 4 + random.next(below: 3))
      )
      let entry = ReplicaCommand(client: client, sequence: sequence, operation: MachineOperation(call)).encoded()
      #expect(entry == Command(client: client, sequence: sequence, operation: .machine(call)).encoded())
      let own = ReplicaRequest<MachineState>(sessionless: MachineOperation(call), consistency: .bounded)
      let hosted = ClientRequest(sessionless: .machine(call), consistency: .bounded)
      #expect(frame(WireFrame.clientRequest(own)) == frame(Frame.clientRequest(hosted)))
      #expect(reply(try alone.apply(entry, at: LogIndex(index))) == reply(try store.apply(entry, at: LogIndex(index))))
    }
    let bytes = store.snapshot().flatMap { $0 }
    #expect(alone.sessionCount == 3)
    #expect(alone.snapshot(chunkBytes: 7).flatMap { $0 } == bytes)
    #expect(try restore(bytes).snapshot().flatMap { $0 } == bytes)
  }

  @Test func aJoiningNodeStartsFromTheSnapshotOfAnEmptyStore() throws {
    let empty = SnapshotWriter.empty(StoreLimits())
    #expect(empty == Store().snapshot().flatMap { $0 })
    #expect(try restore(empty).appliedIndex == .zero)
  }

  @Test func keysAreRejectedRatherThanDropped() {
    var store = Store(machine: initial)
    _ = store.apply(
      Command(client: .sessionless, sequence: SequenceNumber(0), operation: .put(Key("k"), [1])), at: LogIndex(1))
    #expect(throws: SnapshotError.refused("the snapshot is of a key-value store")) {
      try restore(store.snapshot().flatMap { $0 })
    }
  }
}
