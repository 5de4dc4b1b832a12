/// Operations and results one behind the other in a single buffer, encoded as in logs and snapshots.
package struct PackedOperations: Sendable {
  private var writer: ByteWriter

  /// Creates an empty list with `capacity` bytes reserved.
  package init(capacity: Int) { writer = ByteWriter(capacity: capacity) }

  /// How many bytes they take.
  package var size: Int { writer.result.count }

  /// Adds an operation.
  package mutating func append(_ operation: Operation) {
    writer.byte(operation.kind.rawValue)
    operation.write(to: &writer)
  }

  /// Adds a result.
  package mutating func append(_ result: OperationResult) { result.write(to: &writer) }

  /// Gives back what was added; it must be asked for in the same order.
  package struct Reader {
    private var reader: ByteReader

    /// A reader at the first of them.
    package init(_ packed: PackedOperations) { reader = ByteReader(packed.writer.result) }

    /// The operation that comes next.
    package mutating func operation() throws(CodingError) -> Operation {
      try Operation(Operation.Kind(from: &reader), from: &reader)
    }

    /// The result that comes next.
    package mutating func result() throws(CodingError) -> OperationResult { try OperationResult(from: &reader) }
  }
}
