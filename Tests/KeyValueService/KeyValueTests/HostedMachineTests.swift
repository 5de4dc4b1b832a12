import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

/// Records all commands, and counts its calls.
private struct Journal: StateMachine {
  var lines: [[UInt8]] = []
  var calls = 0

  mutating func apply(_ command: [UInt8]) -> [UInt8] {
    lines.append(command)
    return [UInt8(truncatingIfNeeded: lines.count)]
  }
  mutating func apply(contentsOf commands: [[UInt8]]) -> [[UInt8]] {
    calls += 1
    return commands.map { apply($0) }
  }
  func answer(_ query: [UInt8]) -> [UInt8] { lines.last ?? [] }
  func snapshot() -> [[UInt8]] { lines }
  mutating func restore(_ part: [UInt8]) throws {
    if part == [0xFF] { throw JournalError.unreadable }
    lines.append(part)
  }
}

private enum JournalError: Error { case unreadable }

@Suite("A user's state machine hosted in a store")
struct HostedMachineTests {
  private let machine = InitialMachine(Journal())

  private func submit(_ bytes: [UInt8], by client: UInt64, _ sequence: UInt64) -> Command {
    Command(client: ClientID(client), sequence: SequenceNumber(sequence), operation: .machine(.submit(bytes)))
  }

  @Test("A command is applied once, and a retry gets the original result")
  func sessions() throws {
    var store = Store(machine: machine)
    let command = submit([7], by: 1, 1)
    #expect(try Command(decoding: command.encoded()) == command)
    #expect(command.encoded().count == command.encodedSize)
    #expect(store.apply(command, at: LogIndex(1)) == .executed(.machine([1])))
    #expect(store.apply(command, at: LogIndex(2)) == .repeated(.machine([1])))
    #expect(store.answer(.machine([])) == .machine([7]))
  }

  @Test("Replicas agree regardless of batch boundaries, even when sessions expire", arguments: [5, 1_000])
  func batches(sessions: Int) throws {
    var random = RandomSource(seed: 3)
    let limits = StoreLimits(sessions: sessions)
    var (single, batched) = (Store(limits: limits, machine: machine), Store(limits: limits, machine: machine))
    var batch = MachineBatch()
    var (answers, expected): ([OperationResult], [OperationResult]) = ([], [])
    for index in 1...2_000 as ClosedRange<UInt64> {
      let command = submit([UInt8(random.next(below: 256))], by: random.next(below: 9), 1 + index / 40)
      let outcome = single.apply(command, at: LogIndex(index))
      if case .executed(let result) = outcome { expected.append(result) }
      if random.next(below: 4) > 0, batched.add(command, at: LogIndex(index), to: &batch) { continue }
      answers += batched.apply(batch).map(\.result)
      batch = MachineBatch()
      if case .executed(let result) = batched.apply(command, at: LogIndex(index)) { answers.append(result) }
    }
    answers += batched.apply(batch).map(\.result)
    #expect(answers == expected)
    #expect(batched.digest == single.digest)
    let journal = try #require(batched.hosted as? Journal)
    #expect(journal.calls > 100 && journal.calls < journal.lines.count)
  }

  @Test("A snapshot restores it part by part, for any part length and chunk boundaries")
  func snapshots() throws {
    var store = Store(machine: machine)
    let lines: [[UInt8]] = [[], [1], Array(repeating: 2, count: 3 << 20), [3]]
    for (place, line) in lines.enumerated() {
      _ = store.apply(submit(line, by: 1, UInt64(place + 1)), at: LogIndex(UInt64(place + 1)))
    }
    _ = store.apply(
      Command(client: ClientID(2), sequence: SequenceNumber(1), operation: .put(Key([1]), [2])), at: LogIndex(9))
    var restorer = SnapshotRestorer(machine: machine)
    for chunk in store.snapshot(chunkBytes: 100_001) { try restorer.consume(chunk) }
    let restored = try restorer.finish()
    #expect((restored.hosted as? Journal)?.lines == lines)
    #expect(restored.digest == store.digest)
    #expect(restored.read(Key([1])) == [2])
  }

  @Test("Restoring fails with a reason if the state machine rejects a part or the store has none")
  func refusals() throws {
    var store = Store(machine: machine)
    _ = store.apply(submit([0xFF], by: 1, 1), at: LogIndex(1))
    let bytes = store.snapshot().flatMap { $0 }
    var restorer = SnapshotRestorer(machine: machine)
    #expect(throws: SnapshotError.refused("unreadable")) { try restorer.consume(bytes) }
    var other = SnapshotRestorer()
    #expect(throws: SnapshotError.noStateMachine) { try other.consume(bytes) }
  }

  @Test("A store without a state machine rejects requests for one, and keeps the base snapshot format")
  func absence() throws {
    var store = Store()
    #expect(store.apply(submit([1], by: 1, 1), at: LogIndex(1)) == .executed(.refused(.noStateMachine)))
    #expect(store.answer(.machine([1])) == .refused(.noStateMachine))
    #expect(store.snapshot().flatMap { $0 }[4] == SnapshotFormat.version)
  }
}
