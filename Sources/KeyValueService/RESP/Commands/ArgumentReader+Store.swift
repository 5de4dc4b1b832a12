import RaftKeyValue

/// Commands of the replicated store.
extension ArgumentReader {
  /// Maps the command to its dedicated store operation, or to a generic call if it has none.
  func data(_ command: DataCommand, _ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    switch command {
    case .set: return try set(&request)
    case .append: return .operation(.append(key(1, &request), request.moveArgument(2, in: chunk)), .natural)
    case .strlen: return .operation(.length(key(1, &request)), .natural)
    case .setnx: return .operation(.exchange(key(1, &request), request.moveArgument(2, in: chunk), .ifAbsent), .flag)
    case .getset: return .operation(.exchange(key(1, &request), request.moveArgument(2, in: chunk), .always), .oldValue)
    case .cas:
      let key = key(1, &request)
      let expected = request.moveArgument(2, in: chunk)
      return .operation(.compareAndSwap(key, expected: expected, new: request.moveArgument(3, in: chunk)), .flag)
    case .incr: return .operation(.increment(key(1, &request), by: 1), .natural)
    case .decr: return .operation(.increment(key(1, &request), by: -1), .natural)
    case .incrby:
      let amount = try integer(2, &request)
      return .operation(.increment(key(1, &request), by: amount), .natural)
    case .decrby:
      let amount = try integer(2, &request)
      guard amount != .min else { throw .decrementOverflow }
      return .operation(.increment(key(1, &request), by: -amount), .natural)
    case .del, .unlink:
      return .operation(count == 2 ? .delete(key(1, &request)) : .deleteMany(try keys(&request)), .natural)
    case .exists, .touch: return .operation(.countPresent(try keys(&request)), .natural)
    case .mget: return .operation(.getMany(try keys(&request)), .natural)
    case .mset: return .operation(.putMany(try pairs(&request)), .natural)
    default: return .call(call(command, &request), .natural)
    }
  }

  /// The command as a generic call for the store, with its arguments unparsed.
  func call(_ command: DataCommand, _ request: inout RequestParser) -> Transaction.Call {
    var arguments: [[UInt8]] = []
    arguments.reserveCapacity(count - 1)
    for place in 1..<max(1, count) { arguments.append(request.moveArgument(place, in: chunk)) }
    return Transaction.Call(command, arguments)
  }

  private func set(_ request: inout RequestParser) throws(ReplyError) -> ClientCommand {
    var condition = PutCondition.always
    var answersOld = false
    var isPlain = true
    if count > 3 {
      options: for place in 3..<count {
        switch request.word(place, in: chunk) {
        case Options.nx where condition != .ifPresent: condition = .ifAbsent
        case Options.xx where condition != .ifAbsent: condition = .ifPresent
        case Options.get: answersOld = true
        case Options.keepTTL: isPlain = false
        case Options.ex, Options.px, Options.exAt, Options.pxAt:
          // A number follows, which the store parses.
          isPlain = false
          break options
        default: throw .syntax
        }
      }
    }
    let form: ReplyForm = answersOld ? .oldValue : condition == .always ? .natural : .okOrNil
    guard isPlain, !answersOld || condition == .always else { return .call(call(.set, &request), form) }
    let key = key(1, &request)
    let value = request.moveArgument(2, in: chunk)
    return .operation(form == .natural ? .put(key, value) : .exchange(key, value, condition), form)
  }

  func keys(_ request: inout RequestParser) throws(ReplyError) -> NonEmpty<Key> {
    var keys: [Key] = []
    keys.reserveCapacity(count - 1)
    for place in 1..<count { keys.append(key(place, &request)) }
    guard let list = NonEmpty(keys) else { throw .syntax }
    return list
  }

  private func pairs(_ request: inout RequestParser) throws(ReplyError) -> NonEmpty<KeyedValue> {
    guard count % 2 == 1 else { throw .wrongArgumentCount(.data(.mset), subcommand: nil) }
    var pairs: [KeyedValue] = []
    pairs.reserveCapacity(count / 2)
    for place in stride(from: 1, to: count, by: 2) {
      pairs.append(KeyedValue(key(place, &request), request.moveArgument(place + 1, in: chunk)))
    }
    guard let list = NonEmpty(pairs) else { throw .syntax }
    return list
  }

  /// The options of `SET`.
  private enum Options {
    static let nx = UppercaseWord("NX")
    static let xx = UppercaseWord("XX")
    static let get = UppercaseWord("GET")
    static let keepTTL = UppercaseWord("KEEPTTL")
    static let ex = UppercaseWord("EX")
    static let px = UppercaseWord("PX")
    static let exAt = UppercaseWord("EXAT")
    static let pxAt = UppercaseWord("PXAT")
  }
}
