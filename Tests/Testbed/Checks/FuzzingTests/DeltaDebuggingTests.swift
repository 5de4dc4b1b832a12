import Testing

@testable import RaftFuzzing

@Suite("Delta debugging")
struct DeltaDebuggingTests {
  @Test("The result reproduces the failure and is minimal", arguments: [[3], [0, 19], [4, 5, 17], []])
  func smallest(_ needed: [Int]) {
    var runs = 0
    let left = DeltaDebugging.reduce(Array(0..<20)) { candidate in
      runs += 1
      return needed.allSatisfy(candidate.contains)
    }
    // If no element is needed, one still remains, because an empty list reproduces nothing.
    #expect(left == needed || (needed.isEmpty && left.count == 1))
    #expect(runs < 100)
  }
}
