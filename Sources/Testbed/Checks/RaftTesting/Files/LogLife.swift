import Raft
import RaftFiles
import RaftStorage

/// What a log should hold.
struct LogContent: Hashable {
  var hardState = HardState()
  var snapshot = SnapshotDescription(last: .zero, configuration: LogContent.bootstrap)
  var state: [UInt8]?
  var entries: [Entry] = []

  static let bootstrap = Configuration(voters: [NodeID(1), NodeID(2), NodeID(3)])

  var end: LogIndex { snapshot.last.index + entries.count }

  init() {}

  init(_ recovered: RecoveredStorage) {
    hardState = recovered.state.hardState
    snapshot = recovered.state.snapshot
    state = try? recovered.snapshot?.joined
    entries = recovered.state.entries
  }

  mutating func store(_ write: Write) {
    if let state = write.hardState { hardState = state }
    entries.removeSubrange((write.firstIndex.previous - snapshot.last.index)...)
    entries.append(contentsOf: write.entries)
  }

  mutating func store(_ save: SnapshotSave) {
    entries.removeFirst(save.description.last.index - snapshot.last.index)
    snapshot = save.description
    state = try? save.bytes
  }

  var text: String {
    "term \(hardState.term.rawValue), snapshot up to \(snapshot.last.index.rawValue), log up to \(end.rawValue)"
  }
}

/// A member that writes its log at random, and tracks the states that recovery may find after a power loss.
struct LogLife<Files: LogFiles> {
  private let log: WriteAheadLog<CustomFiles<Files>>
  private var content: LogContent
  /// The last content that was reported as durable, and what was written since.
  private(set) var possible: [LogContent]
  private var saving: SnapshotSave?
  private var sequence: UInt64 = 0
  private var random: RandomSource

  private static var identity: StorageIdentity {
    StorageIdentity(cluster: ClusterID(high: 1, low: 2), node: NodeID(1), incarnation: 3)
  }
  private static var settings: StorageSettings {
    var settings = StorageSettings()
    settings.segmentBytes = 8 << 10
    settings.reserveBytes = 0
    settings.snapshotChunkBytes = 1 << 10
    return settings
  }

  static func setUp(_ files: Files) throws(StorageError) {
    try WriteAheadLog.setUp(
      CustomFiles(files), identity: identity, bootstrap: LogContent.bootstrap, settings: settings)
  }

  /// The content that recovery finds.
  static func content(of files: Files) throws(StorageError) -> LogContent {
    LogContent(try WriteAheadLog.open(CustomFiles(files), identity: identity, settings: settings).recovered)
  }

  init(_ files: Files, _ random: RandomSource) throws(StorageError) {
    let recovered: RecoveredStorage
    (log, recovered) = try WriteAheadLog.open(
      CustomFiles(files), identity: LogLife.identity, settings: LogLife.settings)
    content = LogContent(recovered)
    possible = [content]
    self.random = random
  }

  /// Writes a little, and makes it durable.
  mutating func step() throws(StorageError) {
    for _ in 0...random.next(below: 3) { try write() }
    if saving == nil, content.end > content.snapshot.last.index, random.next(below: 4) == 0 { try save() }
    let written = content
    possible.append(written)
    if let saving {
      var saved = written
      saved.store(saving)
      possible.append(saved)
    }
    let flushed = try log.flush()
    if let saved = flushed.snapshot {
      content.store(saved)
      saving = nil
    }
    possible = [content]
    _ = try log.maintain()
  }

  private mutating func write() throws(StorageError) {
    var first = content.end.next
    // Sometimes another leader's entries overwrite the tail.
    if saving == nil, content.end > content.snapshot.last.index, random.next(below: 6) == 0 {
      first = content.end
      content.hardState.term = content.hardState.term.next
    }
    let entries = (0..<random.next(below: 4)).map { _ in
      let length = random.next(below: random.next(below: 10) == 0 ? 1_500 : 60)
      return Entry(
        term: content.hardState.term, payload: .command((0..<length).map { _ in UInt8(random.next(below: 256)) }))
    }
    sequence += 1
    let write = Write(
      sequence: WriteSequence(sequence), hardState: content.hardState, firstIndex: first, entries: entries[...])
    try log.append(write)
    content.store(write)
    possible.append(content)
  }

  private mutating func save() throws(StorageError) {
    let covered = Int(random.next(below: UInt64(content.end - content.snapshot.last.index))) + 1
    let last = LogPosition(index: content.snapshot.last.index + covered, term: content.entries[covered - 1].term)
    let save = SnapshotSave(
      description: SnapshotDescription(last: last, configuration: LogContent.bootstrap),
      bytes: [UInt8](repeating: UInt8(covered & 0xFF), count: Int(random.next(below: 3_000))), replacesLog: false)
    try log.append(save)
    saving = save
  }
}
