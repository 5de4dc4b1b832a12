import RaftKeyValue

/// Parses arguments into commands.
extension ClientCommand {
  /// Interprets the request that a parser has just completed, which has at least one argument.
  ///
  /// Throws the ``ReplyError`` to send to the client.
  @inline(__always)
  package init(_ request: inout RequestParser, in chunk: UnsafeRawBufferPointer) throws(ReplyError) {
    let reader = ArgumentReader(chunk: chunk, count: request.argumentCount)
    self = try reader.command(&request)
  }
}

/// Reads the arguments of one request.
struct ArgumentReader {
  let chunk: UnsafeRawBufferPointer
  let count: Int

  func command(_ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    let name = try name(&request)
    if case .data(let command) = name {
      return command == .get ? .operation(.get(key(1, &request)), .natural) : try data(command, &request)
    }
    return try command(name, &request)
  }

  /// Looks up the command and checks its arity.
  @inline(__always)
  func name(_ request: inout RequestParser) throws(ReplyError) -> CommandName {
    guard let (name, arity) = CommandTable.shared.find(request.word(0, in: chunk)) else {
      throw unknownCommand(&request)
    }
    guard arity >= 0 ? count == arity : count >= -arity else {
      throw .wrongArgumentCount(name, subcommand: nil)
    }
    return name
  }

  /// Parses a connection or node command.
  private func command(_ name: CommandName, _ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    switch name {
    case .data(let command): return try data(command, &request)
    case .ping:
      guard count <= 2 else { throw .wrongArgumentCount(.ping, subcommand: nil) }
      return .ping(count == 2 ? request.moveArgument(1, in: chunk) : nil)
    case .echo: return .echo(request.moveArgument(1, in: chunk))
    case .select: return try selectDatabase(&request)
    case .auth: return try auth(&request)
    case .hello: return try hello(&request)
    case .client: return try client(&request)
    case .command: return try commandQuery(&request)
    case .config: return try configuration(&request)
    case .consistency: return try consistency(&request)
    case .info: return .ask(.information(sections: (1..<count).map { lowercased($0, &request) }))
    case .role: return .ask(.role)
    case .multi: return .multi
    case .exec: return .exec
    case .discard: return .discard
    case .watch: return .watch(try keys(&request))
    case .unwatch: return .unwatch
    case .readonly: return .readOnly
    case .readwrite: return .readWrite
    case .reset: return .reset
    case .quit: return .quit
    }
  }

  @inline(__always)
  func key(_ place: Int, _ request: inout RequestParser) -> Key {
    request.withArgument(place, in: chunk) { Key(copying: $0.assumingMemoryBound(to: UInt8.self)) }
  }

  func lowercased(_ place: Int, _ request: inout RequestParser) -> String {
    String(decoding: request.moveArgument(place, in: chunk), as: UTF8.self).lowercased()
  }

  private func unknownCommand(_ request: inout RequestParser) -> ReplyError {
    let word = request.word(0, in: chunk)
    if word == ArgumentReader.post || word == ArgumentReader.host { return .webRequest }
    // The error quotes at most 128 bytes of the arguments, so later ones need not be copied.
    return .unknownCommand(
      name: request.moveArgument(0, in: chunk),
      arguments: (1..<min(count, 48)).map { request.moveArgument($0, in: chunk) })
  }

  /// Words that start the lines of a browser's HTTP request and are not commands.
  private static let post = UppercaseWord("POST")
  private static let host = UppercaseWord("HOST:")

  func integer(_ place: Int, _ request: inout RequestParser) throws(ReplyError) -> Int64 {
    guard let value = request.integer(place, in: chunk) else { throw .notAnInteger }
    return value
  }
}
