import Raft
import RaftKeyValue
import RaftStorage

/// The durable contents of a disk, which a node recovers at start-up.
package struct DiskContents: Sendable {
  /// The identity of the disk's owner; nil if it was wiped.
  private(set) var identity: StorageIdentity?
  package var hardState: HardState
  var description: SnapshotDescription
  var snapshot: [UInt8]?
  /// Replaces `snapshot` if the snapshot was not encoded.
  var modelledSnapshot: SnapshotBytes?
  /// The index before the first stored entry. Entry positions do not depend on the snapshot's description.
  package private(set) var base: LogIndex
  /// The entries after the snapshot.
  package var entries: ContiguousArray<Entry>
  /// The final record, if a power loss tore it.
  var torn: TornRecord?
  /// The records that may be damaged; all others are intact by construction, and need no checksum.
  var suspects: [Suspect] = []
  /// Whether writes may be missing in the middle, because a defect treated a failed write as completed.
  var mayHaveHoles = false
  /// The first write that was not contiguous with the stored log, and where that log ended. It means that the server
  /// issued its writes out of order.
  private(set) var gap: (end: LogIndex, write: LogIndex)?

  /// A record whose end is missing.
  struct TornRecord: Hashable, Sendable {
    /// The record's declared length, and the number of bytes present.
    var length: Int
    var present: Int
  }

  /// A record that was damaged at some time, with the checksum that was stored with its intact content.
  struct Suspect: Hashable, Sendable {
    var record: StoredRecord
    var checksum: UInt64
  }

  /// Creates a disk that is initialised for a member.
  package init(_ state: DurableState, identity: StorageIdentity?) {
    self.identity = identity
    hardState = state.hardState
    description = state.snapshot
    base = state.snapshot.last.index
    entries = ContiguousArray(state.entries)
  }

  /// An empty disk.
  static var wiped: DiskContents {
    DiskContents(DurableState(bootstrap: Configuration(voters: [])), identity: nil)
  }

  var state: DurableState {
    DurableState(hardState: hardState, snapshot: description, entries: Array(entries))
  }

  /// Whether the entry at a position would survive a crash: it is stored, or covered by the stored snapshot. A damaged
  /// entry matches any term.
  package func holds(_ position: LogPosition) -> Bool {
    guard position.index > base, !mayHaveHoles else { return true }
    if !suspects.isEmpty, suspects.contains(where: { $0.record == .entry(position.index) }) { return true }
    let place = position.index - base - 1
    return place < entries.count && entries[place].term == position.term
  }

  package mutating func store(_ request: SimulatedDisk.Request) {
    switch request {
    case .write(let write):
      if let hardState = write.hardState { self.hardState = hardState }
      storeEntries(of: write)
      if !suspects.isEmpty { forgetSuspects(replacedBy: write) }
    case .snapshot(let save):
      let isModelled = save.content.standIn != nil
      // A snapshot that was written in the background may have been superseded.
      if isModelled, !save.replacesLog, save.description.last.index < base { return }
      let covered = save.description.last.index - base
      if save.replacesLog || covered >= entries.count {
        entries.removeAll()
      } else {
        entries.removeFirst(covered)
      }
      description = save.description
      base = save.description.last.index
      // The content is in memory, so reading it cannot fail.
      (snapshot, modelledSnapshot) = isModelled ? (nil, save.content) : (try? save.bytes, nil)
      if !suspects.isEmpty { forgetSuspects(replacedBy: save) }
    }
  }

  private mutating func storeEntries(of write: Write) {
    // Ignore entries that a snapshot has covered in the meantime.
    guard write.firstIndex > base else { return }
    let kept = write.firstIndex.previous - base
    guard kept <= entries.count else {
      // A hard state that was written during a snapshot installation refers to the end of the previous log.
      if !write.entries.isEmpty, !mayHaveHoles { gap = gap ?? (end: base + entries.count, write: write.firstIndex) }
      return
    }
    if kept < entries.count { entries.removeSubrange(kept...) }
    entries.append(contentsOf: write.entries)
  }

  /// Applies ``DiskDefect/ignoresChecksums``: treats damaged records as intact.
  mutating func believeDamage() {
    guard !suspects.isEmpty else { return }
    suspects.removeAll()
    base = description.last.index
    // If a corrupted index shifted the log, the next write may not be contiguous with it.
    mayHaveHoles = true
  }

  // MARK: Damage to replaced records

  private mutating func forgetSuspects(replacedBy write: Write) {
    suspects.removeAll {
      switch $0.record {
      case .hardState: write.hardState != nil
      case .entry(let index): index >= write.firstIndex
      case .snapshot, .snapshotDescription: false
      }
    }
  }

  private mutating func forgetSuspects(replacedBy save: SnapshotSave) {
    suspects.removeAll {
      switch $0.record {
      case .hardState: false
      case .entry(let index): save.replacesLog || index <= save.description.last.index
      case .snapshot, .snapshotDescription: true
      }
    }
  }
}
