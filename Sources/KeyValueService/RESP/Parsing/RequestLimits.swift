/// Limits on client requests. Exceeding one closes the connection with a ``ProtocolError``.
package struct RequestLimits: Hashable, Sendable {
  /// The maximum number of arguments in a request, including the command name.
  package var arguments: Int
  /// The maximum size of one argument, in bytes.
  package var bulkBytes: Int
  /// The maximum size of a request: its argument bytes plus 16 per argument. The resulting command must fit into a
  /// message between nodes (32 MiB, `FrameLimits.bodyBytes`): a larger one could be proposed, but never replicated.
  package var requestBytes: Int
  /// The maximum length of an inline request's line, in bytes.
  package var inlineBytes: Int

  /// Values below 1 are clamped to 1.
  package init(
    arguments: Int = 65_536, bulkBytes: Int = 16 << 20, requestBytes: Int = (32 << 20) - 4_096,
    inlineBytes: Int = 64 << 10
  ) {
    self.arguments = max(1, arguments)
    self.bulkBytes = max(1, bulkBytes)
    self.requestBytes = max(1, requestBytes)
    self.inlineBytes = max(1, inlineBytes)
  }
}
