import RaftKeyValue

/// Commands that concern the connection or describe the node.
extension ArgumentReader {
  func selectDatabase(_ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    guard try integer(1, &request) == 0 else { throw .databaseOutOfRange }
    return .selectDatabase
  }

  /// No passwords are configured, so any password is accepted for the default user, as in Redis.
  func auth(_ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    guard count <= 3 else { throw .syntax }
    guard count == 3 else { throw .noPassword }
    try expectDefaultUser(1, &request)
    return .noEffect
  }

  private func expectDefaultUser(_ place: Int, _ request: inout RequestParser) throws(ReplyError) {
    guard request.moveArgument(place, in: chunk).elementsEqual("default".utf8) else { throw .wrongPassword }
  }

  func hello(_ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    var name: [UInt8]?
    var version: RESPVersion?
    if count > 1 {
      guard let number = request.integer(1, in: chunk) else { throw .protocolNotAnInteger }
      version = RESPVersion(rawValue: number)
      guard version != nil else { throw .unsupportedProtocol }
      var place = 2
      while place < count {
        switch request.word(place, in: chunk) {
        case UppercaseWord("SETNAME") where place + 1 < count:
          name = try clientName(place + 1, &request)
          place += 2
        case UppercaseWord("AUTH") where place + 2 < count:
          try expectDefaultUser(place + 1, &request)
          place += 3
        default: throw .helloSyntax(request.moveArgument(place, in: chunk))
        }
      }
    }
    return .hello(version, name: name)
  }

  func consistency(_ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    guard count <= 2 else { throw .wrongArgumentCount(.consistency, subcommand: nil) }
    guard count == 2 else { return .consistency(nil) }
    let word = request.word(1, in: chunk)
    for consistency in ReadConsistency.allCases where word == UppercaseWord(consistency) {
      return .consistency(consistency)
    }
    throw .unknownConsistency(request.moveArgument(1, in: chunk))
  }

  func configuration(_ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    guard request.word(1, in: chunk) == UppercaseWord("GET") else {
      throw .unknownSubcommand(.config, request.moveArgument(1, in: chunk))
    }
    guard count > 2 else { throw .wrongArgumentCount(.config, subcommand: StaticWord("get")) }
    return .configuration((2..<count).map { request.moveArgument($0, in: chunk) })
  }

  func client(_ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    func expect(_ expected: Int, _ name: StaticString) throws(ReplyError) {
      if count != expected { throw .wrongArgumentCount(.client, subcommand: StaticWord(name)) }
    }
    switch request.word(1, in: chunk) {
    case UppercaseWord("ID"):
      try expect(2, "id")
      return .clientID
    case UppercaseWord("GETNAME"):
      try expect(2, "getname")
      return .clientName
    case UppercaseWord("INFO"):
      try expect(2, "info")
      return .clientInfo
    case UppercaseWord("LIST"):
      guard count == 2 else { throw .syntax }
      return .ask(.clientList)
    case UppercaseWord("SETNAME"):
      try expect(3, "setname")
      return .setClientName(try clientName(2, &request))
    case UppercaseWord("SETINFO"):
      try expect(4, "setinfo")
      let option = request.word(2, in: chunk)
      guard option == UppercaseWord("LIB-NAME") || option == UppercaseWord("LIB-VER") else {
        throw .unknownClientInfo(request.moveArgument(2, in: chunk))
      }
      return .noEffect
    case UppercaseWord("NO-EVICT"), UppercaseWord("NO-TOUCH"):
      try expect(3, request.word(1, in: chunk) == UppercaseWord("NO-EVICT") ? "no-evict" : "no-touch")
      let option = request.word(2, in: chunk)
      guard option == UppercaseWord("ON") || option == UppercaseWord("OFF") else { throw .syntax }
      return .noEffect
    default: throw .unknownSubcommand(.client, request.moveArgument(1, in: chunk))
    }
  }

  private func clientName(_ place: Int, _ request: inout RequestParser) throws(ReplyError) -> [UInt8] {
    let name = request.moveArgument(place, in: chunk)
    guard name.allSatisfy({ (0x21...0x7E).contains($0) }) else { throw .malformedClientName }
    return name
  }

  func commandQuery(_ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    guard count > 1 else { return .commandTable }
    let names = (2..<max(2, count)).map { CommandTable.shared.find(request.word($0, in: chunk))?.name }
    switch request.word(1, in: chunk) {
    case UppercaseWord("COUNT"):
      guard count == 2 else { throw .wrongArgumentCount(.command, subcommand: StaticWord("count")) }
      return .commandCount
    case UppercaseWord("LIST"):
      guard count == 2 else { throw .syntax }
      return .commandList
    case UppercaseWord("INFO"): return .commandInfo(count == 2 ? CommandName.allCases : names)
    case UppercaseWord("DOCS"): return .commandDocs(count == 2 ? CommandName.allCases : names.compactMap { $0 })
    default: throw .unknownSubcommand(.command, request.moveArgument(1, in: chunk))
    }
  }
}

extension UppercaseWord {
  /// The keyword for a consistency level.
  fileprivate init(_ consistency: ReadConsistency) {
    switch consistency {
    case .linearizable: self.init("LINEARIZABLE" as StaticString)
    case .bounded: self.init("BOUNDED" as StaticString)
    case .local: self.init("LOCAL" as StaticString)
    }
  }
}
