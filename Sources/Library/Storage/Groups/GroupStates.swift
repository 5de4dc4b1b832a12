import Raft

/// The state of each group in a shared log, as its own log would hold it.
///
/// It is updated entry by entry, both at run time and in recovery, so that a snapshot of it can compact the log.
package struct GroupStates: Sendable {
  private struct State: Sendable {
    var replay = LogReplay(.empty)
    var snapshot: SnapshotSave?
  }

  private var states: ContiguousArray<State>

  /// The empty states of `count` new groups.
  package init(count: Int) { states = ContiguousArray(repeating: State(), count: count) }

  /// Rebuilds the states of up to `count` groups from the recovered shared log.
  package init(_ recovered: RecoveredStorage, count: Int) throws(StorageError) {
    self.init(count: count)
    if let snapshot = recovered.snapshot { try replaySections(try snapshot.joined) }
    for entry in recovered.state.entries {
      if case .command(let sections) = entry.payload { try replaySections(sections) }
    }
  }

  /// Applies the writes of a group's node.
  package mutating func applyWrites(_ writes: ContiguousArray<Write>, of group: GroupID) throws(StorageError) {
    for write in writes {
      try states[Int(group.rawValue)].replay.applyRecord(
        .write(write.hardState, first: write.firstIndex, entries: ContiguousArray(write.entries)))
    }
  }

  /// Applies a group's snapshot.
  package mutating func applySnapshot(_ save: SnapshotSave, of group: GroupID) throws(StorageError) {
    let place = Int(group.rawValue)
    let before = states[place].replay.image.snapshot.last.index
    try states[place].replay.applyRecord(
      .snapshot(
        SnapshotReference(number: 0, last: save.description.last, fileBytes: 0, fingerprint: 0),
        replacesLog: save.replacesLog))
    if save.replacesLog || save.description.last.index >= before { states[place].snapshot = save }
  }

  /// The state that a group's node starts from; `bootstrap` is the configuration for a new group.
  package func state(of group: GroupID, bootstrap: Configuration) throws(StorageError) -> RecoveredStorage {
    let state = states[Int(group.rawValue)]
    return RecoveredStorage(
      state: DurableState(
        hardState: state.replay.image.hardState,
        snapshot: state.snapshot?.description ?? SnapshotDescription(last: .zero, configuration: bootstrap),
        entries: try state.replay.entriesAfterSnapshot(in: GroupStates.name)),
      snapshot: state.snapshot?.content)
  }

  /// Encodes the states as sections, from which ``init(_:count:)`` restores them.
  package func encoded() throws(StorageError) -> SnapshotBytes {
    var content = SnapshotBytes()
    var sections = GroupSections()
    for (place, state) in states.enumerated() {
      let group = GroupID(UInt16(place))
      let image = state.replay.image
      if var snapshot = state.snapshot {
        snapshot.replacesLog = true
        try sections.add(snapshot, of: group)
      }
      if image.hardState != HardState() || image.end > image.snapshot.last.index {
        let entries = try state.replay.entriesAfterSnapshot(in: GroupStates.name)
        let write = Write(
          sequence: WriteSequence(0), hardState: image.hardState, firstIndex: image.snapshot.last.index.next,
          entries: entries[...])
        sections.add([write], of: group)
      }
      if sections.count >= 1 << 20 { content.append(sections.take()) }
    }
    content.append(sections.take())
    return content
  }

  // MARK: Reading sections

  /// The log's name in error messages.
  private static let name = "the log of the groups"

  private mutating func replaySections(_ sections: [UInt8]) throws(StorageError) {
    var place = 0
    while place < sections.count {
      guard sections.count - place >= GroupSections.head else {
        throw .damaged(Self.name, place, found: "the end of an entry", expected: "a group's section")
      }
      let (size, group, kind) = sections.withUnsafeBytes { bytes in
        let head = bytes.baseAddress! + place
        return (Int(head.get(UInt32.self, at: 0)), head.get(UInt16.self, at: 4), head.get(UInt16.self, at: 6))
      }
      guard size >= GroupSections.head, size <= sections.count - place else {
        throw .damaged(
          Self.name, place, found: "a section of \(size) bytes", expected: "at most \(sections.count - place)")
      }
      guard group < states.count else {
        throw .damaged(
          Self.name, place + 4, found: "group \(group)", expected: "at most \(states.count - 1), the last one here")
      }
      let section = Array(sections[place..<place + size])
      switch GroupSections.Kind(rawValue: kind) {
      case .writes: try replayWrites(section, of: Int(group), at: place)
      case .snapshot: try replaySnapshot(section, of: group, replacesLog: false)
      case .replacement: try replaySnapshot(section, of: group, replacesLog: true)
      case nil:
        throw .damaged(
          Self.name, place + 6, found: "a section of kind \(kind)", expected: "kind 0, writes, or 1 or 2, a snapshot")
      }
      place += size
    }
  }

  private mutating func replayWrites(_ section: [UInt8], of group: Int, at place: Int) throws(StorageError) {
    var records: [LogRecord] = []
    var problem: BatchDecoder.Problem?
    section.withUnsafeBytes { bytes in
      var decoder = BatchDecoder(bytes)
      do throws(BatchDecoder.Problem) {
        while let record = try decoder.next() { records.append(record) }
      } catch {
        problem = error
      }
    }
    if let problem {
      throw .damaged(Self.name, place + problem.place, found: problem.found, expected: problem.expected)
    }
    for record in records { try states[group].replay.applyRecord(record) }
  }

  private mutating func replaySnapshot(
    _ section: [UInt8], of group: UInt16, replacesLog: Bool
  ) throws(StorageError) {
    let file = Array(section.dropFirst(GroupSections.head))
    guard file.count >= SnapshotFile.headerBytes else {
      throw .damaged(Self.name, 0, found: "\(file.count) bytes", expected: "the header of a snapshot")
    }
    let size = SnapshotFile.headerBytes + 4 * (try SnapshotFile.memberCount(file, Self.name)) + 4
    guard file.count >= size else {
      throw .damaged(Self.name, 0, found: "\(file.count) bytes", expected: "a snapshot's header of \(size)")
    }
    let read = try SnapshotFile.parse(Array(file[..<size]), Self.name)
    try applySnapshot(
      SnapshotSave(description: read.description, bytes: Array(file[size...]), replacesLog: replacesLog),
      of: GroupID(group))
  }
}

extension LogImage {
  /// The image of a new log.
  static let empty = LogImage(
    snapshot: SnapshotReference(
      number: 0, last: LogPosition(index: .zero, term: .zero), fileBytes: 0, fingerprint: 0),
    end: .zero)
}
