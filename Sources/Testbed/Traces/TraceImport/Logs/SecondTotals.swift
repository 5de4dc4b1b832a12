import Raft
import RaftBase
import RaftWorkload

/// Sums values by second, in any order. Its memory depends on the time covered, not on the number of values.
struct SecondTotals {
  private static let pageSeconds = 1_024
  /// Two years, or 500 MB.
  private static let mostPages = 62_000

  /// Seconds without a value are negative.
  private var pages: [[Double]] = []
  private var places: [Int: Int] = [:]
  /// The page used last, which saves nearly all lookups.
  private var recent = (number: -1, place: 0)

  /// `second` is in 0 ... 9e9.
  mutating func add(_ value: Double, at second: Int) throws(UserFileError) {
    let (number, offset) = second.quotientAndRemainder(dividingBy: Self.pageSeconds)
    if number != recent.number {
      recent = (number, places[number] ?? pages.count)
      if recent.place == pages.count {
        guard pages.count < Self.mostPages else {
          throw UserFileError(found: "over two years of requests", expected: "a shorter log")
        }
        places[number] = pages.count
        pages.append([Double](repeating: -1, count: Self.pageSeconds))
      }
    }
    pages[recent.place][offset] = max(0, pages[recent.place][offset]) + value
  }

  /// The totals in order, with times since the first.
  var samples: [PeriodicSamples.Sample] {
    var samples: [PeriodicSamples.Sample] = []
    var first = Int.max
    for (number, place) in places.sorted(by: { $0.key < $1.key }) {
      for (offset, total) in pages[place].enumerated() where total >= 0 {
        let second = number * Self.pageSeconds + offset
        first = min(first, second)
        samples.append((.seconds(Int64(second - first)), total))
      }
    }
    return samples
  }
}
