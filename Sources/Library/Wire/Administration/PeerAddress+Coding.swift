import Raft

/// A count, then the introduction, host and port of each peer.
extension [PeerAddress] {
  var encodedSize: Int { reduce(4) { $0 + $1.encodedSize } }

  func write(to writer: inout WireWriter) {
    writer.number(UInt32(count))
    for peer in self { peer.write(to: &writer) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    let count = try reader.count(.peers, limit: reader.limits.listLength, minimumSize: PeerAddress.smallestSize)
    self = []
    reserveCapacity(count)
    for _ in 0..<count { append(try PeerAddress(from: &reader)) }
  }
}

extension PeerAddress {
  /// The encoded size of an address with empty strings.
  fileprivate static let smallestSize = 25

  fileprivate var encodedSize: Int { node.encodedSize + 6 + host.utf8.count }

  fileprivate func write(to writer: inout WireWriter) {
    node.write(to: &writer)
    writer.text(host)
    writer.number(port)
  }

  fileprivate init(from reader: inout WireReader) throws(WireError) {
    let node = try NodeIntroduction(from: &reader)
    let host = try reader.text()
    try reader.need(2, .fields)
    self.init(node: node, host: host, port: reader.number(UInt16.self))
  }
}
