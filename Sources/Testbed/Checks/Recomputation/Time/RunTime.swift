import RaftTraces

/// A run's two time scales, in microseconds: its clock, which the files use, and simulated time.
///
/// They differ only in sampled runs, where the clock skips ahead at the end of each measured window.
struct RunTime {
  /// A measured window and the skip after it, on the clock.
  private struct Segment {
    var start: Int64
    var end: Int64
    var resume: Int64
    var weight: Int64
    /// How much was skipped before it.
    var skipped: Int64
  }

  /// When the load ended, on the clock. Operations in flight continue past it.
  let loadEnd: Int64
  private var segments: [Segment] = []

  init(loadEnd: Int64) { self.loadEnd = loadEnd }

  /// Reads `segments.csv`.
  init(segments path: String, loadEnd: Int64) throws {
    self.init(loadEnd: loadEnd)
    let rows = try FieldReader(path: path)
    while try rows.next() {
      let (start, end, weight) = (try rows.number("start_s"), try rows.number("end_s"), try rows.number("weight"))
      try rows.require(start >= segments.last?.resume ?? 0, "start_s", "no overlap", by: "the row before")
      try rows.require(end > start, "end_s", "a time after start_s", by: "start_s")
      try rows.require(weight > 1 && weight <= loadEnd / (end - start), "weight", "a skip in the run", by: "duration")
      try rows.expect("resume_s", start + (end - start) * weight, by: "start_s + weight * (end_s - start_s)")
      append(start: start, end: end, resume: start + (end - start) * weight, weight: weight)
    }
  }

  private mutating func append(start: Int64, end: Int64, resume: Int64, weight: Int64) {
    let skipped = segments.last.map { $0.skipped + $0.resume - $0.end } ?? 0
    segments.append(Segment(start: start, end: end, resume: resume, weight: weight, skipped: skipped))
  }

  /// How many segments satisfy a condition that holds for a prefix of them.
  private func count(where holds: (Segment) -> Bool) -> Int {
    var range = segments.indices
    while !range.isEmpty {
      let middle = range.lowerBound + range.count / 2
      range = holds(segments[middle]) ? middle + 1..<range.upperBound : range.lowerBound..<middle
    }
    return range.lowerBound
  }

  private func lastSegment(where holds: (Segment) -> Bool) -> Segment? { segments[..<count(where: holds)].last }

  /// Converts clock time to simulated time.
  func simulated(_ moment: Int64) -> Int64 {
    guard let last = lastSegment(where: { $0.end <= moment }) else { return moment }
    return last.end - last.skipped + max(0, moment - last.resume)
  }

  /// Converts simulated time to clock time. The end of a window maps to after the skip.
  func clock(_ simulated: Int64) -> Int64 {
    guard let last = lastSegment(where: { $0.end - $0.skipped <= simulated }) else { return simulated }
    return simulated + last.skipped + last.resume - last.end
  }

  /// The span of simulated time around a moment in which nothing is skipped and the weight is the same, and that weight.
  func part(at simulated: Int64) -> (span: Range<Int64>, weight: Int64) {
    let over = count { $0.end - $0.skipped <= simulated }
    let from = segments[..<over].last.map { $0.end - $0.skipped } ?? 0
    guard over < segments.count else { return (from..<Int64.max, 1) }
    let next = segments[over]
    let (start, end) = (next.start - next.skipped, next.end - next.skipped)
    return simulated < start ? (from..<start, 1) : (start..<end, next.weight)
  }

  func weight(at simulated: Int64) -> Int64 { part(at: simulated).weight }

  /// The integral of the weight over an interval of simulated time.
  func weighted(from start: Int64, to end: Int64) -> Int64 {
    var (sum, reached) = (Int64(0), start)
    while reached < end {
      let (span, weight) = part(at: reached)
      sum += (min(end, span.upperBound) - reached) * weight
      reached = span.upperBound
    }
    return sum
  }
}

extension FieldReader {
  /// Requires the `weight` column to match the segments.
  func expectWeight(at simulated: Int64, _ facts: RunFacts) throws {
    try expect("weight", facts.time.weight(at: simulated), by: "segments.csv")
  }
}
