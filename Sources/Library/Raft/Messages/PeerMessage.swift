/// What each type of ``Message`` states about itself. The codec, the send queues and the simulator need nothing else.
protocol PeerMessage: Sendable, Hashable {
  static var kind: FrameKind { get }
  /// Whether it is small and time-critical, and may overtake other messages. The default is true.
  static var isUrgent: Bool { get }
  var wrapped: Message { get }
  /// Whether all numbers are in the range that a correct node sends. Any other message is dropped.
  ///
  /// This is no defence against a Byzantine member. It prevents arithmetic overflow and misordered logs when a frame is
  /// corrupt or comes from another program.
  var isPlausible: Bool { get }
  /// The entries that follow the fields; nil, the default, for a type without any.
  var carriedEntries: [Entry]? { get }
  /// Writes the fields. Hosts write the entries, since they encode a batch once for all receivers.
  func write(to writer: inout some FieldWriter)
  /// Reads the fields and the entries.
  init(from reader: inout WireReader) throws(WireError)
}

extension PeerMessage {
  static var isUrgent: Bool { true }
  var carriedEntries: [Entry]? { nil }
}

/// A message that does not depend on durable state, so it may be sent before its sender's writes are durable.
protocol Announcement: PeerMessage {}

/// A message that depends on the sender's durable state, so it is sent only after all earlier writes are durable.
///
/// These are votes, acknowledgements, and also vote requests: a candidate that advertised entries it could still lose
/// would be elected for a log it no longer has.
protocol DurablePromise: PeerMessage {}

/// An operation on any type of message. Unlike an existential, it is specialised for each type and allocates nothing.
protocol MessageVisitor {
  associatedtype Result
  mutating func visit(_ body: some PeerMessage) -> Result
}

extension Message {
  /// The kind of frame that carries the message.
  package var kind: FrameKind { result(of: Kind()) }

  /// Whether the host should send the message ahead of others in the same queue, because it is small and time-critical.
  ///
  /// Other messages keep their order. That includes an append without entries, which probes whether earlier appends
  /// arrived.
  public var isUrgent: Bool { result(of: Urgency()) }

  var isPlausible: Bool { result(of: Plausibility()) }

  /// The entries that follow the fields; nil for messages without an entries section.
  package var entries: [Entry]? { result(of: Entries()) }

  /// The size of the fields in bytes, excluding the entries section.
  package var fieldsSize: Int { ByteCounter.size { writeFields(to: &$0) } }

  /// The size of the fields and the entries in bytes.
  @inline(__always)
  var encodedSize: Int { result(of: Size()) }

  /// The nodes that the fields name.
  package var namedNodes: [NodeID] {
    var collector = NodeCollector()
    writeFields(to: &collector)
    return collector.nodes
  }

  @inline(__always)
  func writeFields(to writer: inout some FieldWriter) {
    var visitor = Writing(writer: writer)
    accept(&visitor)
    writer = visitor.writer
  }

  @inline(__always)
  private func result<Visitor: MessageVisitor>(of visitor: consuming Visitor) -> Visitor.Result { accept(&visitor) }

  private struct Kind: MessageVisitor {
    func visit<Body: PeerMessage>(_ body: Body) -> FrameKind { Body.kind }
  }

  private struct Urgency: MessageVisitor {
    func visit<Body: PeerMessage>(_ body: Body) -> Bool { Body.isUrgent }
  }

  private struct Plausibility: MessageVisitor {
    func visit(_ body: some PeerMessage) -> Bool { body.isPlausible }
  }

  private struct Entries: MessageVisitor {
    func visit(_ body: some PeerMessage) -> [Entry]? { body.carriedEntries }
  }

  private struct Size: MessageVisitor {
    @inline(__always)
    func visit(_ body: some PeerMessage) -> Int {
      ByteCounter.size { body.write(to: &$0) } + (body.carriedEntries.map(EntriesSection.size(of:)) ?? 0)
    }
  }

  private struct Writing<Writer: FieldWriter>: MessageVisitor {
    var writer: Writer
    mutating func visit(_ body: some PeerMessage) { body.write(to: &writer) }
  }
}

extension FrameKind {
  private static let words = Dictionary(
    uniqueKeysWithValues: allCases.map { kind in
      (kind, "\(kind)".map { $0.isUppercase ? "-\($0.lowercased())" : String($0) }.joined())
    })

  /// The kind's name as traces have it, such as `append-entries`.
  package var word: String { Self.words[self]! }

  /// Whether the body depends on the replicated state.
  package var isClientFrame: Bool { self == .clientRequest || self == .shardRequest || self == .clientReply }

  /// Whether the body is an ``Envelope``.
  package var isMessage: Bool { rawValue >= FrameKind.preVoteRequest.rawValue }
}
