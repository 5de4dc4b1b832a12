/// A range of scores or of names, as `ZRANGEBYSCORE` and `ZRANGEBYLEX` take it.
struct RangeBounds {
  private enum Bound {
    case score(Double, isInclusive: Bool)
    case name([UInt8], isInclusive: Bool)
    case beforeAll
    case afterAll
  }

  private let lower: Bound
  private let upper: Bound

  init(_ lower: [UInt8], _ upper: [UInt8], byName: Bool) throws(DataError) {
    self.lower = try RangeBounds.bound(lower, byName: byName)
    self.upper = try RangeBounds.bound(upper, byName: byName)
  }

  private static func bound(_ text: [UInt8], byName: Bool) throws(DataError) -> Bound {
    let isExclusive = text.first == UInt8(ascii: "(")
    guard byName else {
      guard let score = RedisNumber.bound(isExclusive ? Array(text.dropFirst()) : text) else { throw .scoreRange }
      return .score(score, isInclusive: !isExclusive)
    }
    switch text.first {
    case UInt8(ascii: "-") where text.count == 1: return .beforeAll
    case UInt8(ascii: "+") where text.count == 1: return .afterAll
    case UInt8(ascii: "("), UInt8(ascii: "["): return .name(Array(text.dropFirst()), isInclusive: !isExclusive)
    default: throw .nameRange
    }
  }

  /// The sorted set's rank records within the bounds. Names are ordered only among equal scores, so a range of names
  /// uses the first member's score.
  func range(of set: StoredCollection, in records: Records) -> RecordRange {
    var all = RecordRange(.rank, of: set.number)
    var first: UInt64 = 0
    records.walk(all) { name, _ in
      first = name.order
      return false
    }
    func name(_ bound: Bound, isLower: Bool) -> RecordName {
      switch bound {
      case .beforeAll: all.lower
      case .afterAll: all.upper
      case .score(let score, let isInclusive):
        .element(.rank, of: set.number, RecordName.ascending(score) + (isInclusive == isLower ? 0 : 1), [])
      case .name(let name, let isInclusive):
        .element(.rank, of: set.number, first, isInclusive == isLower ? name : name + [0])
      }
    }
    let (start, end) = (name(lower, isLower: true), name(upper, isLower: false))
    (all.lower, all.upper) = (start, end)
    return all
  }
}

/// Which members of a sorted set are requested, and the format of the reply.
struct RangeRequest {
  private enum Selection {
    /// By rank; negative ranks count from the end.
    case places(Int64, Int64)
    case bounds(RangeBounds)
  }

  private let selection: Selection
  private var isReversed = false
  private var skipped = 0
  private var limit = Int.max
  private(set) var hasScores = false

  /// The first members, or the last.
  init(first count: Int, isReversed: Bool) {
    selection = .places(0, count == 0 ? .min : Int64(count) - 1)
    self.isReversed = isReversed
  }

  /// The range that `ZREMRANGEBYRANK` or one of its variants removes.
  init(removing command: DataCommand, _ arguments: Arguments) throws(DataError) {
    if command == .zremrangebyrank {
      selection = .places(try arguments.integer(1), try arguments.integer(2))
    } else {
      selection = .bounds(try RangeBounds(arguments[1], arguments[2], byName: command == .zremrangebylex))
    }
  }

  /// The range that `ZRANGE` or one of its variants requests.
  init(_ command: DataCommand, _ arguments: Arguments) throws(DataError) {
    isReversed = [.zrevrange, .zrevrangebylex, .zrevrangebyscore].contains(command)
    var byScore = command == .zrangebyscore || command == .zrevrangebyscore
    var byName = command == .zrangebylex || command == .zrevrangebylex
    var hasLimit = false
    var place = 3
    while place < arguments.count {
      switch arguments.word(place) {
      case "WITHSCORES": hasScores = true
      case "LIMIT" where place + 2 < arguments.count:
        let (offset, count) = (try arguments.integer(place + 1), try arguments.integer(place + 2))
        // As in Redis, a negative offset skips all members, and a negative count means no limit.
        (skipped, limit) = (offset < 0 ? .max : Int(offset), count < 0 ? .max : Int(count))
        hasLimit = true
        place += 2
      case "BYSCORE" where command == .zrange: byScore = true
      case "BYLEX" where command == .zrange: byName = true
      case "REV" where command == .zrange: isReversed = true
      default: throw .syntax
      }
      place += 1
    }
    if hasLimit, !byScore, !byName { throw .strayLimit }
    if hasScores, byName { throw .strayScores }
    if byScore || byName {
      let (lower, upper) = isReversed ? (arguments[2], arguments[1]) : (arguments[1], arguments[2])
      selection = .bounds(try RangeBounds(lower, upper, byName: byName))
    } else {
      selection = .places(try arguments.integer(1), try arguments.integer(2))
    }
  }

  /// The selected members, until they and their scores take about `bytes`. The default exceeds the reply limit, because
  /// a reply encodes short names in fewer bytes than are counted here.
  func members(
    of set: StoredCollection, in records: Records, limit bytes: Int = 3 * Store.largestReply
  ) -> [(name: [UInt8], score: Double)] {
    var range = RecordRange(.rank, of: set.number)
    var (skipped, limit) = (skipped, limit)
    switch selection {
    case .bounds(let bounds): range = bounds.range(of: set, in: records)
    case .places(let first, let last):
      let count = Int64(set.count)
      let start = max(0, first < 0 ? first + count : first)
      let end = min(count - 1, last < 0 ? last + count : last)
      guard start <= end else { return [] }
      (skipped, limit) = (Int(start), Int(end - start) + 1)
    }
    guard limit > 0 else { return [] }
    var (found, size): ([(name: [UInt8], score: Double)], Int) = ([], 0)
    records.walk(range, backwards: isReversed, skipping: skipped) { name, _ in
      let member = name.member
      found.append((member, RecordName.score(name.order)))
      size += member.count + 8
      return found.count < limit && size <= bytes
    }
    return found
  }
}
