import RaftKeyValue

/// The supported commands.
package enum CommandName: Hashable, Sendable, CaseIterable {
  /// A command that the store executes.
  case data(DataCommand)
  // Connection and node commands.
  case auth, client, command, config, consistency, discard, echo, exec, hello, info, multi, ping, quit, readonly
  case readwrite, reset, role, select, unwatch, watch

  /// Connection and node commands come first.
  package static let allCases: [CommandName] =
    [
      .auth, .client, .command, .config, .consistency, .discard, .echo, .exec, .hello, .info, .multi, .ping, .quit,
      .readonly, .readwrite, .reset, .role, .select, .unwatch, .watch,
    ] + DataCommand.allCases.filter { $0 != .tokens && $0 != .literal }.map { .data($0) }
}
