@testable import Raft

extension ReplicationState {
  /// Node 0 as the leader of term 1, with a committed log of entries that cost 1 KiB each. All members have the whole log.
  static func leading(
    voters: Int = 3, learners: Int = 0, localities: [UInt16]? = nil, entries: Int = 1,
    settings change: (inout Settings) -> Void = { _ in }
  ) -> ReplicationState {
    var settings = Settings()
    change(&settings)
    let configuration = Configuration(voters: (0..<voters).map(n), learners: (voters..<voters + learners).map(n))
    let entry = Entry(term: Term(1), payload: .command([UInt8](repeating: 0, count: 1_024 - Entry.overhead)))
    let durable = DurableState(
      hardState: HardState(term: Term(1), commit: LogIndex(UInt64(entries))),
      snapshot: SnapshotDescription(last: .zero, configuration: configuration),
      entries: [Entry](repeating: entry, count: entries))
    var state = ReplicationState(id: n(0), durable: durable, settings: settings, now: .zero)
    state.setMembers(configuration.members, quorum: Quorum(configuration))
    state.localities = ContiguousArray((0..<voters + learners).map { Locality(localities?[$0] ?? 0) })
    state.beginLeadership()
    for slot in state.peers { state.place(slot, at: entries) }
    return state
  }

  /// Makes a member replicate, with a log that ends at this index and nothing in flight.
  mutating func place(_ slot: Int, at last: Int) {
    progress[slot].match = LogIndex(UInt64(last))
    progress[slot].becomeProbe()
    progress[slot].becomeReplicate()
  }

  /// Advances the clock, while all members but the silent ones respond.
  mutating func wait(_ span: TimeSpan, silent: Set<Int> = []) {
    now = now + span
    for slot in peers where !silent.contains(slot) { progress[slot].lastHeard = now }
  }
}
