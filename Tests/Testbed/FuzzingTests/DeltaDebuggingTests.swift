import Testing

@testable import RaftFuzzing

@Suite("Delta debugging")
struct DeltaDebuggingTests {
  @Test("What is left shows it, and nothing of that can be left out", arguments: [[3], [0, 19], [4, 5, 17], []])
  func smallest(_ needed: [Int]) {
    var runs = 0
    let left = DeltaDebugging.reduce(Array(0..<20)) { candidate in
      runs += 1
      return needed.allSatisfy(candidate.contains)
    }
    // One that is not needed stays where nothing is: an empty list shows nothing.
    #expect(left == needed || (needed.isEmpty && left.count == 1))
    #expect(runs < 100)
  }
}
