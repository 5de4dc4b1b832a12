/// A command in the replicated log: an operation, with its client and sequence number.
///
/// It is encoded as a version byte, the operation's tag, the client, the sequence number and the operation. Numbers are LEB128
/// varints in their shortest form and byte strings carry their length, so that a command has exactly one encoding.
package struct ReplicaCommand<Input: StateInput>: Hashable, Sendable {
  /// The version of the encoding.
  package static var encodingVersion: UInt8 { 1 }

  package var client: ClientID
  /// Its number within the client's session; a retry repeats it.
  package var sequence: SequenceNumber
  package var operation: Input

  package init(client: ClientID, sequence: SequenceNumber, operation: Input) {
    self.client = client
    self.sequence = sequence
    self.operation = operation
  }

  /// The command as bytes, in one allocation.
  package func encoded() -> [UInt8] {
    var writer = ByteWriter(capacity: encodedSize)
    writer.byte(Self.encodingVersion)
    writer.byte(operation.tag)
    writer.varint(client.rawValue)
    writer.varint(sequence.rawValue)
    operation.write(to: &writer)
    return writer.result
  }

  /// The number of bytes that ``encoded()`` gives.
  package var encodedSize: Int {
    2 + ByteWriter.size(ofVarint: client.rawValue) + ByteWriter.size(ofVarint: sequence.rawValue)
      + operation.encodedSize
  }

  /// Decodes exactly the bytes that ``encoded()`` gives, and throws for any others.
  package init(decoding bytes: [UInt8]) throws(CodingError) {
    var reader = ByteReader(bytes)
    let version = try reader.byte()
    guard version == Self.encodingVersion else { throw .unknownVersion(version) }
    let tag = try reader.byte()
    guard Input.isKnown(tag: tag) else { throw .unknownKind(tag) }
    client = ClientID(try reader.varint())
    sequence = SequenceNumber(try reader.varint())
    operation = try Input(tag: tag, from: &reader)
    try reader.expectEnd()
  }
}
