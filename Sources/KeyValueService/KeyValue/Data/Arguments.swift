/// Typed access to the arguments of a command.
struct Arguments {
  let list: [[UInt8]]

  init(_ list: [[UInt8]]) { self.list = list }

  var count: Int { list.count }
  subscript(place: Int) -> [UInt8] { list[place] }

  func key(_ place: Int) -> Key { Key(list[place]) }

  func integer(_ place: Int, orElse error: DataError = .notAnInteger) throws(DataError) -> Int64 {
    guard let value = RedisNumber.integer(list[place]) else { throw error }
    return value
  }

  func double(_ place: Int, orElse error: DataError = .notAFloat) throws(DataError) -> Double {
    guard let value = RedisNumber.double(list[place]) else { throw error }
    return value
  }

  /// A keyword argument in upper case. Only ASCII letters are converted: other case mappings differ between the Unicode
  /// tables that replicas may be built with.
  func word(_ place: Int) -> String {
    String(
      decoding: list[place].prefix(32).lazy.map { $0 &- UInt8(ascii: "a") < 26 ? $0 & 0xDF : $0 }, as: UTF8.self)
  }

  /// A non-negative element count.
  func count(_ place: Int) throws(DataError) -> Int {
    let value = try integer(place, orElse: .notPositive)
    guard value >= 0 else { throw .notPositive }
    return Int(value)
  }

  /// A count of random elements. If it is negative they may repeat; otherwise they are distinct.
  func randomCount(_ place: Int) throws(DataError) -> Int64 {
    let value = try integer(place)
    guard value != .min else { throw .randomCount }
    return value
  }

  /// The index range that two arguments select from `count` elements (negative: from the end); nil if it is empty.
  func range(_ first: Int, _ last: Int, of count: Int) throws(DataError) -> Range<Int>? {
    func place(_ argument: Int) throws(DataError) -> Int {
      let value = Int(try integer(argument))
      return value < 0 ? value.addingReportingOverflow(count).partialValue : value
    }
    let (start, end) = (max(0, try place(first)), min(try place(last), count - 1))
    return start <= end ? start..<end + 1 : nil
  }
}
