import Raft

/// An application's own state machine, in a copy-on-write box: a struct that held a value of unknown size would be
/// slower to move.
package struct HostedMachine: Sendable {
  /// Never mutated while shared, hence `@unchecked Sendable`.
  private final class Box: @unchecked Sendable {
    var machine: any StateMachine
    init(_ machine: any StateMachine) { self.machine = machine }
  }

  private var box: Box

  package init(_ machine: any StateMachine) { box = Box(machine) }

  package var value: any StateMachine {
    _read { yield box.machine }
    _modify {
      if !isKnownUniquelyReferenced(&box) { box = Box(box.machine) }
      yield &box.machine
    }
  }
}

extension HostedMachine {
  /// Executes a call. The result is limited to `limit` bytes, because a session caches it and it must fit in a snapshot
  /// frame.
  package mutating func execute(_ call: MachineCall, limit: Int) -> MachineResult {
    switch call {
    case .submit(let command): MachineResult(value.apply(command), limit: limit)
    case .ask(let query): answer(query, limit: limit)
    }
  }

  package func answer(_ query: [UInt8], limit: Int) -> MachineResult {
    MachineResult(value.answer(query), limit: limit)
  }

  package mutating func execute(batch: [[UInt8]], limit: Int) -> [MachineResult] {
    let results = value.apply(contentsOf: batch)
    precondition(
      results.count == batch.count,
      "the state machine answered \(batch.count) commands with \(results.count) results, expected one for each")
    return results.map { MachineResult($0, limit: limit) }
  }

  func addFootprint(of access: StateAccess<[UInt8], [UInt8]>?, to footprint: inout Footprint) {
    guard let access, let keys = type(of: value).footprint(of: access) else { return footprint.insertEverything() }
    for key in keys { key.withUnsafeBytes { footprint.insert(key: $0) } }
  }

  /// A digest of the state machine's snapshot. It takes as long as a snapshot does.
  package var digest: UInt64 {
    var hash = StableHash(seed: 0x3AC4)
    var parts = MachineParts(value)
    while let part = parts.next() { hash.combine(part) }
    return hash.value
  }
}
