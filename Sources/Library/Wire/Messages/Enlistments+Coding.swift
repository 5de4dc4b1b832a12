import Raft

extension Enlistment {
  var encodedSize: Int {
    15 + (feed == nil ? 0 : Holdings.encodedSize) + (survey.map { 12 + Path.encodedSize * $0.paths.count } ?? 0)
  }

  func write(to writer: inout WireWriter) {
    writer.number(incarnation.rawValue)
    writer.number(locality.rawValue)
    writer.number(capacity)
    writer.flag(isRetiring)
    writer.flag(feed != nil)
    if let feed {
      writer.term(feed.term)
      writer.index(feed.end)
      writer.index(feed.commit)
    }
    // At the end, since earlier versions neither write nor read it.
    writer.flag(survey != nil)
    guard let survey else { return }
    writer.number(survey.asked.nanoseconds)
    writer.number(UInt32(survey.paths.count))
    for path in survey.paths {
      writer.node(path.member)
      writer.number(path.roundTrip?.nanoseconds ?? -1)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(14, .fields)
    let incarnation = Incarnation(reader.number(UInt64.self))
    let locality = Locality(reader.number(UInt16.self))
    let capacity = reader.number(UInt16.self)
    let isRetiring = try reader.flag()
    var feed: Holdings?
    if try reader.flag() {
      try reader.need(Holdings.encodedSize, .fields)
      let term = reader.term()
      let end = reader.index()
      feed = Holdings(term: term, end: end, commit: reader.index())
    }
    var survey: Survey?
    if reader.remaining > 0, try reader.flag() { survey = try Survey(from: &reader) }
    self.init(
      incarnation: incarnation, locality: locality, capacity: capacity, isRetiring: isRetiring, feed: feed,
      survey: survey)
  }
}

extension Enlistment.Survey {
  fileprivate init(from reader: inout WireReader) throws(WireError) {
    try reader.need(12, .fields)
    let asked = Instant(nanoseconds: reader.number(Int64.self))
    let count = try reader.count(
      .paths, limit: reader.limits.listLength, minimumSize: Enlistment.Path.encodedSize)
    var paths: [Enlistment.Path] = []
    paths.reserveCapacity(count)
    for _ in 0..<count {
      let member = reader.node()
      let span = reader.number(Int64.self)
      paths.append(Enlistment.Path(member: member, roundTrip: span < 0 ? nil : TimeSpan(nanoseconds: span)))
    }
    self.init(asked: asked, paths: paths)
  }
}

extension Enlistment.Path {
  static let encodedSize = 12
}

extension Enlistment.Holdings {
  static let encodedSize = 24
}

extension EnlistmentAnswer {
  var encodedSize: Int { asked == nil ? 13 : 21 }

  func write(to writer: inout WireWriter) {
    writer.term(term)
    writer.optionalNode(leader)
    // At the end, since earlier versions neither write nor read it.
    writer.flag(asked != nil)
    if let asked { writer.number(asked.nanoseconds) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(12, .fields)
    let term = reader.term()
    let leader = reader.optionalNode()
    self.init(term: term, leader: leader)
    guard reader.remaining > 0, try reader.flag() else { return }
    try reader.need(8, .fields)
    asked = Instant(nanoseconds: reader.number(Int64.self))
  }
}
