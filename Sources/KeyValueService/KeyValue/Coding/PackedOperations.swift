/// Operations and results packed back to back in a single buffer, encoded as in logs and snapshots.
package struct PackedOperations: Sendable {
  private var writer: ByteWriter

  /// Creates an empty list with `capacity` bytes reserved.
  package init(capacity: Int) { writer = ByteWriter(capacity: capacity) }

  /// The encoded size in bytes.
  package var size: Int { writer.result.count }

  /// Adds an operation.
  package mutating func append(_ operation: Operation) {
    writer.byte(operation.kind.rawValue)
    operation.write(to: &writer)
  }

  /// Adds a result.
  package mutating func append(_ result: OperationResult) { result.write(to: &writer) }

  /// Decodes the operations and results, which must be read in the order in which they were appended.
  package struct Reader {
    private var reader: ByteReader

    /// Creates a reader positioned at the first item.
    package init(_ packed: PackedOperations) { reader = ByteReader(packed.writer.result) }

    /// Decodes the next item as an operation.
    package mutating func operation() throws(CodingError) -> Operation {
      try Operation(Operation.Kind(from: &reader), from: &reader)
    }

    /// Decodes the next item as a result.
    package mutating func result() throws(CodingError) -> OperationResult { try OperationResult(from: &reader) }
  }
}
