import Raft
import RaftBase

/// Converts a table with one row per request, in any order, to a rate trace.
package enum RequestLog {
  static func points(
    _ table: inout UserTable<RateTrace.Column>, _ clock: TableClock<RateTrace.Column>, _ noting: (TableNote) -> Void
  ) throws(UserFileError) -> [RatePoint] {
    var clock = clock
    var times: [Int64] = []
    var numbers: [String] = []
    while try table.next() {
      times.append(try clock.time(in: table).nanoseconds)
      if numbers.isEmpty { numbers = table.ignoredNumbers }
    }
    times.sort()
    // A series of measurements under an unknown name must not pass for a few requests.
    guard numbers.isEmpty || isIrregular(times) else {
      throw UserFileError(
        .file, found: "times and the numbers \(numbers.joined(separator: ", "))",
        expected: "a column named rate_per_s, or requests for counts per period; if each row is one request, "
          + "keep only the times")
    }
    let origin = try clock.origin(earliest: TimeSpan(nanoseconds: times.first ?? 0), in: table, noting: noting)
    return try points(at: times.map { $0 - origin.nanoseconds }, noting: noting)
  }

  /// The rate in each second, or in each step of a coarser clock, and zero after the last request. `times` are sorted
  /// nanoseconds since the start.
  package static func points(at times: [Int64], noting: (TableNote) -> Void) throws(UserFileError) -> [RatePoint] {
    let gaps = gaps(between: times)
    guard !gaps.isEmpty else { throw UserFileError(.file, found: "no two times", expected: "two requests or more") }
    let step = TimeSpan(nanoseconds: max(gaps.reduce(0, greatestCommonDivisor), 1_000_000_000))
    noting(
      TableNote(
        found: "neither rate_per_s nor requests", readAs: "one request per row, counted every \(step)",
        advice: "eraft import --kind load writes the rates"))
    var points: [RatePoint] = []
    var first = 0
    while first < times.count {
      let start = step * (times[first] / step.nanoseconds)
      let count = times[first...].prefix { $0 - start.nanoseconds < step.nanoseconds }.count
      first += count
      guard start.seconds + step.seconds <= RateTrace.largestNumber else {
        throw UserFileError(.file, found: "a request after \(start)", expected: "at most 1e9 seconds")
      }
      if points.last?.time == start { points.removeLast() }
      points.append(RatePoint(time: start, rate: Double(count) / step.seconds))
      points.append(RatePoint(time: start + step, rate: 0))
    }
    return points
  }

  /// Whether sorted times have many gaps, and fewer than a third lie within 10 % of their median. Of exponential gaps 7 % do.
  package static func isIrregular(_ times: [Int64]) -> Bool {
    let gaps = gaps(between: times).sorted()
    guard gaps.count >= 100 else { return false }
    let median = gaps[gaps.count / 2]
    return gaps.count { abs($0 - median) <= median / 10 } * 3 < gaps.count
  }

  private static func gaps(between times: [Int64]) -> [Int64] {
    zip(times.dropFirst(), times).map { $0 - $1 }.filter { $0 > 0 }
  }

  private static func greatestCommonDivisor(_ left: Int64, _ right: Int64) -> Int64 {
    right == 0 ? left : greatestCommonDivisor(right, left % right)
  }
}
