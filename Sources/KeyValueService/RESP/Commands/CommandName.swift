import RaftKeyValue

/// The commands that exist.
package enum CommandName: Hashable, Sendable, CaseIterable {
  /// A command that the store executes.
  case data(DataCommand)
  // Commands of the connection and the node.
  case auth, client, command, config, consistency, discard, echo, exec, hello, info, multi, ping, quit, readonly
  case readwrite, reset, role, select, unwatch, watch

  /// Those of the connection and the node first.
  package static let allCases: [CommandName] =
    [
      .auth, .client, .command, .config, .consistency, .discard, .echo, .exec, .hello, .info, .multi, .ping, .quit,
      .readonly, .readwrite, .reset, .role, .select, .unwatch, .watch,
    ] + DataCommand.allCases.filter { $0 != .tokens && $0 != .literal }.map { .data($0) }
}
