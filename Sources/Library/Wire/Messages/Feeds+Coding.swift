import Raft

extension FeedRequest {
  private static let fixedSize = 29
  private static let conditionsSize = 4

  var encodedSize: Int { FeedRequest.fixedSize + (conditions == nil ? 0 : FeedRequest.conditionsSize) }

  func write(to writer: inout WireWriter) {
    writer.number(stream.rawValue)
    switch want {
    case .entries(let position, let window):
      writer.byte(1)
      writer.position(position)
      writer.number(window)
    case .snapshot(let last, let offset):
      writer.byte(2)
      writer.index(last)
      writer.number(UInt64(offset))
      writer.number(UInt32(0))
    }
    guard let conditions else { return }
    writer.number(conditions.mostFeeds)
    writer.byte(conditions.depth)
    writer.byte(
      (conditions.acceptsLeader ? 1 : 0) | (conditions.needsSnapshot ? 2 : 0) | (conditions.needsEntries ? 4 : 0))
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(FeedRequest.fixedSize, .fields)
    let stream = FeedStream(reader.number(UInt64.self))
    let tag = reader.byte()
    let want: Want
    switch tag {
    case 1:
      let position = reader.position()
      want = .entries(after: position, window: reader.number(UInt32.self))
    case 2:
      let last = reader.index()
      want = .snapshot(last: last, offset: try reader.byteOffset())
      reader.skip(4)
    default: throw reader.error(.unknownValue(.want, found: UInt64(tag)), back: 1)
    }
    self.init(stream: stream, want: want)
    guard reader.remaining >= FeedRequest.conditionsSize else { return }
    let (mostFeeds, depth, flags) = (reader.number(UInt16.self), reader.byte(), reader.byte())
    conditions = FeedConditions(
      mostFeeds: mostFeeds, depth: depth, acceptsLeader: flags & 1 != 0, needsSnapshot: flags & 2 != 0)
    conditions?.needsEntries = flags & 4 != 0
  }
}

extension FeedEntries {
  /// The bytes before the section of entries.
  static let headSize = 36
  private static let progressSize = 2

  /// The bytes after the section of entries.
  var trailerSize: Int { progress.map { FeedEntries.progressSize + ($0.sibling == nil ? 0 : 4) } ?? 0 }

  func writeTrailer(to writer: inout WireWriter) {
    guard let progress else { return }
    writer.byte(progress.depth)
    writer.byte((progress.isCatchingUp ? 1 : 0) | (progress.mergesReads ? 2 : 0) | (progress.sibling == nil ? 0 : 4))
    if let sibling = progress.sibling { writer.node(sibling) }
  }

  func writeHead(to writer: inout WireWriter) {
    writer.number(stream.rawValue)
    writer.term(term)
    writer.position(previous)
    writer.optionalNode(leader)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(FeedEntries.headSize, .fields)
    let stream = FeedStream(reader.number(UInt64.self))
    let term = reader.term()
    let previous = reader.position()
    let leader = reader.optionalNode()
    self.init(
      stream: stream, term: term, previous: previous, entries: try EntriesSection.read(from: &reader), leader: leader)
    guard reader.remaining >= FeedEntries.progressSize else { return }
    let (depth, flags) = (reader.byte(), reader.byte())
    progress = FeedProgress(depth: depth, isCatchingUp: flags & 1 != 0)
    progress?.mergesReads = flags & 2 != 0
    if flags & 4 != 0, reader.remaining >= 4 { progress?.sibling = reader.node() }
  }
}

extension FeedSnapshot {
  var encodedSize: Int { 17 + snapshot.value.encodedSize + 4 + bytes.count }

  func write(to writer: inout WireWriter) {
    writer.number(stream.rawValue)
    writer.number(UInt64(offset))
    writer.flag(isLast)
    snapshot.value.write(to: &writer)
    writer.bytes(bytes)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(17, .fields)
    let stream = FeedStream(reader.number(UInt64.self))
    let offset = try reader.byteOffset()
    let isLast = try reader.flag()
    let snapshot = try SnapshotDescription(from: &reader)
    self.init(
      stream: stream, snapshot: snapshot, offset: offset,
      bytes: try reader.bytes(.chunk, limit: reader.limits.snapshotChunkBytes), isLast: isLast)
  }
}

extension FeedRefusal {
  private static let loadSize = 4

  var encodedSize: Int { 8 + (load == nil ? 0 : FeedRefusal.loadSize) }

  func write(to writer: inout WireWriter) {
    writer.number(stream.rawValue)
    guard let load else { return }
    writer.number(load.feeds)
    writer.byte(load.depth)
    writer.byte((load.isBusy ? 1 : 0) | (load.isSaturated ? 2 : 0))
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(8, .fields)
    self.init(stream: FeedStream(reader.number(UInt64.self)))
    guard reader.remaining >= FeedRefusal.loadSize else { return }
    let (feeds, depth, flags) = (reader.number(UInt16.self), reader.byte(), reader.byte())
    load = SourceLoad(feeds: feeds, depth: depth, isBusy: flags & 1 != 0, isSaturated: flags & 2 != 0)
  }
}
