import ArgumentParser

/// Tasks on the command line: `7`, or `7..12` with its end included.
struct SweepTaskRange: ExpressibleByArgument, Hashable {
  var numbers: ClosedRange<Int>

  /// The positions of these tasks in a plan.
  var indices: Range<Int> { numbers.lowerBound - 1..<numbers.upperBound }

  init?(argument: String) {
    let ends = argument.split(separator: ".", omittingEmptySubsequences: false).map { Int($0) }
    switch ends.count {
    case 1:
      guard let number = ends[0], number > 0 else { return nil }
      numbers = number...number
    case 3:
      guard argument.contains(".."), let low = ends[0], let high = ends[2], low > 0, low <= high else { return nil }
      numbers = low...high
    default: return nil
    }
  }

  /// Ascending numbers as job arrays have them: `1-3,7`.
  static func text(_ numbers: [Int]) -> String {
    var ranges: [ClosedRange<Int>] = []
    for number in numbers {
      if let last = ranges.last, last.upperBound + 1 == number {
        ranges[ranges.count - 1] = last.lowerBound...number
      } else {
        ranges.append(number...number)
      }
    }
    return ranges.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
      .joined(separator: ",")
  }
}
