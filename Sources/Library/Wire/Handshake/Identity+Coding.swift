import Raft

extension ClusterID {
  static let encodedSize = 16

  /// The lower half first, as in any little-endian number.
  func write(to writer: inout WireWriter) {
    writer.number(low)
    writer.number(high)
  }

  /// Reads a cluster ID whose bytes are already bounds-checked.
  init(from reader: inout WireReader) {
    let low = reader.number(UInt64.self)
    self.init(high: reader.number(UInt64.self), low: low)
  }
}

extension StartRole {
  /// Reads a byte that is already bounds-checked.
  init(from reader: inout WireReader) throws(WireError) {
    let code = reader.byte()
    guard let role = StartRole(rawValue: code) else {
      throw reader.error(.unknownValue(.role, found: UInt64(code)), back: 1)
    }
    self = role
  }
}

/// An optional run at the end of a handshake and of its reply: a flag, then the run.
extension MemberRun? {
  var encodedSize: Int { self == nil ? 1 : 25 }

  func write(to writer: inout WireWriter) {
    writer.flag(self != nil)
    guard let self else { return }
    writer.number(self.start)
    writer.number(self.mark)
    writer.number(self.founding)
  }

  init(from reader: inout WireReader) throws(WireError) {
    self = nil
    guard try reader.flag() else { return }
    try reader.need(24, .fields)
    let start = reader.number(UInt64.self)
    let mark = reader.number(UInt64.self)
    self = MemberRun(start: start, mark: mark, founding: reader.number(UInt64.self))
  }
}

/// Node, incarnation, role, locality, and the site's name.
extension NodeIntroduction {
  var encodedSize: Int { 19 + site.utf8.count }

  func write(to writer: inout WireWriter) {
    writer.node(node)
    writer.number(incarnation)
    writer.byte(role.rawValue)
    writer.number(locality.rawValue)
    writer.text(site)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(15, .fields)
    let node = reader.node()
    let incarnation = reader.number(UInt64.self)
    let role = try StartRole(from: &reader)
    let locality = Locality(reader.number(UInt16.self))
    self.init(node: node, incarnation: incarnation, role: role, locality: locality, site: try reader.text())
  }
}
