import RaftBase

/// Counts the requests in the access logs of web servers.
enum WebLogs {
  /// A World Cup 98 record is a big-endian Unix time, client, object and size of four bytes each, then a method, status,
  /// type and server of one byte each.
  private static let recordBytes = 20
  /// April to August 1998.
  private static let worldCupSeconds = 891_388_800..<904_608_000

  /// The format has no signature, but its times are known, and its small fields are control characters, which text lacks.
  static func isWorldCup(_ head: [UInt8]) -> Bool {
    head.count >= recordBytes && worldCupSeconds.contains(second(of: head[...])) && head[16] < 9
  }

  static func readWorldCup(_ stream: SourceStream, into totals: inout SecondTotals) throws {
    var count = 0
    try stream.forEachRecord(ofBytes: recordBytes) { record in
      count += 1
      let second = second(of: record)
      guard worldCupSeconds.contains(second) else {
        throw UserFileError(
          found: "the Unix time \(second) in record \(count)", expected: "a time during the World Cup of 1998")
      }
      try totals.add(1, at: second)
    }
  }

  private static func second(of record: ArraySlice<UInt8>) -> Int { record.prefix(4).reduce(0) { $0 << 8 | Int($1) } }

  /// Whether a line is in the Common Log Format: `host - - [30/Apr/1998:21:30:17 +0000] "GET / HTTP/1.0" 200 24736`.
  static func isCommonLog(_ line: ArraySlice<UInt8>) -> Bool { second(ofStamp: stamp(in: line)) != nil }

  static func readCommonLog(_ stream: SourceStream, into totals: inout SecondTotals, noting: (TableNote) -> Void) throws
  {
    var recent: (stamp: [UInt8], second: Int?) = ([], nil)
    try stream.parseLines(expected: "a time such as [30/Apr/1998:21:30:17 +0000]", noting: noting) { line in
      let stamp = stamp(in: line)
      if !stamp.elementsEqual(recent.stamp) { recent = (Array(stamp), second(ofStamp: stamp)) }
      guard let second = recent.second else { return false }
      try totals.add(1, at: second)
      return true
    }
  }

  private static func stamp(in line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    line.drop { $0 != UInt8(ascii: "[") }.dropFirst().prefix { $0 != UInt8(ascii: "]") }
  }

  private static func second(ofStamp stamp: ArraySlice<UInt8>) -> Int? {
    var text = Array(stamp)
    guard text.count == 26, text[11] == UInt8(ascii: ":") else { return nil }
    text[11] = UInt8(ascii: " ")
    guard let time = CalendarTime(String(decoding: text, as: UTF8.self)), time.nanoseconds >= 0 else { return nil }
    return Int(time.nanoseconds / 1_000_000_000)
  }
}
