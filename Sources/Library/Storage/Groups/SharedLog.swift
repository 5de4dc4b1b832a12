import DequeModule
import Raft

/// A log that many groups share: all their writes in one turn become one write, with a single fsync.
///
/// On disk it is an ordinary member's log whose entries are ``GroupSections``. The type does no I/O: a host passes its
/// writes to the log writer thread, and reports back which are durable.
package struct SharedLog: ~Copyable {
  /// A group's writes or snapshot that are waiting to become durable.
  package struct Request: Sendable {
    package var group: GroupID
    /// The last of its writes.
    package var through: WriteSequence?
    package var snapshot: SnapshotSave?
  }

  /// The log size in bytes that triggers compaction. Twice the size of the last snapshot is used instead if that is
  /// larger.
  package static let mostBytes = 64 << 20

  private var states: GroupStates
  private var sections = GroupSections()
  /// The entries of this turn that come before the sections.
  private var entries: [Entry] = []
  private var waiting = Deque<(write: WriteSequence, request: Request)>()
  /// The last entry that was handed to the host.
  package private(set) var last: LogIndex
  private var written = WriteSequence(0)
  private var bytes = 0
  private var limit = 0
  private var isShortening = false

  /// Resumes from the recovered log.
  package init(_ recovered: RecoveredStorage, groups: Int) throws(StorageError) {
    states = try GroupStates(recovered, count: groups)
    last = recovered.state.snapshot.last.index + recovered.state.entries.count
    limit = 2 * (recovered.snapshot?.count ?? 0)
    bytes = recovered.state.entries[...].cost
  }

  /// The state that a group's node starts from.
  package func state(of group: GroupID, bootstrap: Configuration) throws(StorageError) -> RecoveredStorage {
    try states.state(of: group, bootstrap: bootstrap)
  }

  /// Adds a group's writes for this turn.
  package mutating func add(_ writes: ContiguousArray<Write>, of group: GroupID) throws(StorageError) {
    guard let through = writes.last?.sequence else { return }
    try states.applyWrites(writes, of: group)
    sections.add(writes, of: group)
    waiting.append((nextWrite, Request(group: group, through: through)))
  }

  /// Adds a group's snapshot.
  package mutating func add(_ save: SnapshotSave, of group: GroupID) throws(StorageError) {
    try states.applySnapshot(save, of: group)
    try sections.add(save, of: group)
    waiting.append((nextWrite, Request(group: group, snapshot: save)))
  }

  /// Adds a group's snapshot whose section was encoded off-thread, without copying its bytes.
  package mutating func add(_ save: SnapshotSave, as section: [UInt8], of group: GroupID) throws(StorageError) {
    try states.applySnapshot(save, of: group)
    endEntry()
    bytes += section.count
    entries.append(Entry(term: SharedLog.term, payload: .command(section)))
    waiting.append((nextWrite, Request(group: group, snapshot: save)))
  }

  private mutating func endEntry() {
    guard !sections.isEmpty else { return }
    bytes += sections.count
    entries.append(Entry(term: SharedLog.term, payload: .command(sections.take())))
  }

  /// The write for this turn; nil if there is nothing to write.
  package mutating func takeWrite() -> Write? {
    endEntry()
    guard !entries.isEmpty else { return nil }
    written = nextWrite
    let first = last.next
    last = last + entries.count
    defer { entries = [] }
    return Write(sequence: written, hardState: nil, firstIndex: first, entries: entries[...])
  }

  /// Dequeues the next durable request, given that all writes through `write` are durable.
  package mutating func popDurable(through write: WriteSequence) -> Request? {
    guard let first = waiting.first, first.write <= write else { return nil }
    return waiting.removeFirst().request
  }

  private var nextWrite: WriteSequence { WriteSequence(written.rawValue + 1) }

  // MARK: Compaction

  /// The term of all entries in the shared log.
  private static let term = Term(1)

  /// If the log needs compaction, the states of all groups after the last write, to be encoded off-thread and saved.
  package mutating func shorten(beyond least: Int = SharedLog.mostBytes) -> (
    description: SnapshotDescription, states: GroupStates
  )? {
    guard bytes >= max(least, limit), !isShortening, sections.isEmpty, entries.isEmpty else { return nil }
    isShortening = true
    bytes = 0
    let position = LogPosition(index: last, term: SharedLog.term)
    return (SnapshotDescription(last: position, configuration: Configuration(voters: [])), states)
  }

  /// Reports that the snapshot of all states, of `count` bytes, is durable.
  package mutating func wasShortened(to count: Int) {
    isShortening = false
    limit = 2 * count
  }
}
