import RaftKeyValue

/// A command's metadata for `COMMAND`, including its arity.
package struct CommandSpecification: Sendable {
  /// The name in lower case.
  package let name: StaticString
  /// The number of arguments, including the name; -n means at least n.
  package let arity: Int
  /// The Redis flags, separated by spaces.
  package let flags: StaticString
  /// The positions of the first and the last key among the arguments, and the step between them; zeros without keys.
  package let keys: (first: Int, last: Int, step: Int)
  /// Its Redis command group.
  package let group: StaticString
  /// A one-line description.
  package let summary: StaticString

  /// Whether it accepts this many arguments, including its name.
  @inline(__always)
  func takes(_ count: Int) -> Bool { arity >= 0 ? count == arity : count >= -arity }

  fileprivate init(
    _ name: StaticString, _ arity: Int, _ flags: StaticString, _ group: StaticString, _ summary: StaticString
  ) {
    self.name = name
    self.arity = arity
    self.flags = flags
    self.group = group
    self.summary = summary
    keys = (0, 0, 0)
  }

  fileprivate init(_ command: DataCommand) {
    let specification = command.specification
    name = specification.name
    arity = specification.arity
    flags = specification.flags
    summary = specification.summary
    group = command.group
    keys =
      switch specification.keys {
      case .none, .counted: (0, 0, 0)
      case .one: (1, 1, 1)
      case .two: (1, 2, 1)
      case .all: (1, -1, 1)
      case .pairs: (1, -1, 2)
      }
  }
}

extension CommandName {
  private static let always: StaticString = "noscript loading stale fast no_auth allow_busy"
  private static let queueing: StaticString = "noscript loading stale fast allow_busy"

  /// The command's metadata for `COMMAND`.
  package var specification: CommandSpecification {
    switch self {
    case .data(let command): .init(command)
    case .auth: .init("auth", -2, CommandName.always, "connection", "Accepts the default user: there are no passwords.")
    case .client: .init("client", -2, "", "connection", "Names and describes connections.")
    case .command: .init("command", -1, "loading stale", "server", "Describes the commands.")
    case .config: .init("config", -2, "", "server", "Shows settings.")
    case .consistency:
      .init(
        "consistency", -1, "loading stale fast", "connection",
        "Sets how fresh reads are: linearizable, bounded or local (an extension).")
    case .discard: .init("discard", 1, CommandName.queueing, "transactions", "Forgets the queued commands.")
    case .echo: .init("echo", 2, "loading stale fast", "connection", "Returns the given string.")
    case .exec:
      .init("exec", 1, "noscript loading stale skip_slowlog", "transactions", "Executes the queued commands as one.")
    case .hello: .init("hello", -1, CommandName.always, "connection", "Chooses the protocol and describes the server.")
    case .info: .init("info", -1, "loading stale", "server", "Returns facts about the node.")
    case .multi: .init("multi", 1, CommandName.queueing, "transactions", "Queues the commands that follow.")
    case .ping: .init("ping", -1, "fast", "connection", "Returns PONG or the given string.")
    case .quit: .init("quit", -1, CommandName.always, "connection", "Closes the connection.")
    case .readonly: .init("readonly", 1, "loading stale fast", "cluster", "Lets reads be stale, from any node.")
    case .readwrite: .init("readwrite", 1, "loading stale fast", "cluster", "Makes reads linearizable again.")
    case .reset: .init("reset", 1, CommandName.always, "connection", "Resets the connection.")
    case .role: .init("role", 1, "noscript loading stale fast", "server", "Returns whether the node takes writes.")
    case .select: .init("select", 2, "loading stale fast", "connection", "Selects database 0, the only one.")
    case .unwatch: .init("unwatch", 1, CommandName.queueing, "transactions", "Forgets the watched keys.")
    case .watch:
      .init("watch", -2, CommandName.queueing, "transactions", "Lets EXEC do nothing when one of the keys has changed.")
    }
  }
}

extension DataCommand {
  /// Its Redis command group.
  fileprivate var group: StaticString {
    switch rawValue >> 5 {
    case 0: "string"
    case 1 where [.dbsize, .flushall, .flushdb].contains(self): "server"
    case 1: "generic"
    case 2: "hash"
    case 3: "list"
    case 4: "set"
    default: "sorted-set"
    }
  }
}
