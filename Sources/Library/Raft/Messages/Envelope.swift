/// A message with its sender and recipient within one group.
@frozen
public struct Envelope: Sendable, Hashable {
  /// The originator of the message.
  public var from: NodeID
  /// The final recipient.
  public var to: NodeID
  /// The message.
  public var message: Message
  /// The secretary's ID, or a sentinel: an optional would enlarge every envelope.
  @usableFromInline var relay: UInt32

  /// The secretary that relays the envelope, if any. It acts as part of the network and adds nothing of its own.
  @inlinable
  public var via: NodeID? { relay == UInt32.max ? nil : NodeID(relay) }

  /// Creates an envelope.
  @inlinable
  public init(from: NodeID, to: NodeID, message: Message, via: NodeID? = nil) {
    self.from = from
    self.to = to
    self.message = message
    relay = via?.rawValue ?? UInt32.max
  }

  /// The node that transmits the envelope: the secretary, if it relays it from a leader.
  @inlinable
  public var sender: NodeID {
    guard let via else { return from }
    if case .appendEntries = message { return via }
    return from
  }

  /// The next hop: the secretary, if it is to relay the envelope to a leader.
  @inlinable
  public var receiver: NodeID {
    guard let via else { return to }
    if case .appendEntries = message { return to }
    return via
  }
}

extension Envelope {
  /// The size of sender, receiver and secretary, which precede the message's fields.
  package static let headSize = 12

  /// The size in bytes of the body of its frame.
  package var encodedSize: Int { Self.headSize + message.encodedSize }

  @inline(__always)
  func writeHead(to writer: inout some FieldWriter) {
    writer.node(from)
    writer.node(to)
    writer.optionalNode(via)
  }

  /// Writes all but the message's entries.
  package func writeFields(to writer: inout WireWriter) {
    writeHead(to: &writer)
    message.writeFields(to: &writer)
  }

  /// Reads the body of a frame that carries a message.
  package init(_ kind: FrameKind, from reader: inout WireReader) throws(WireError) {
    let (from, to, via) = (reader.node(), reader.node(), reader.optionalNode())
    self.init(from: from, to: to, message: try Message(kind, from: &reader), via: via)
  }
}
