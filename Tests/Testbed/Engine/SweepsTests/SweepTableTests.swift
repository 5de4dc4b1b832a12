import Foundation
import TestSupport
import Testing

@testable import RaftSweeps

@Suite("The reference of sweep.csv")
struct SweepTableTests {
  @Test("docs/guides/sweeps.md ends with the reference; ERAFT_REWRITE=1 regenerates it")
  func page() throws {
    let page = Checkout.root.appendingPathComponent("docs/guides/sweeps.md")
    let text = try String(contentsOf: page, encoding: .utf8)
    let start = try #require(text.range(of: SweepTable.heading)).lowerBound
    if ProcessInfo.processInfo.environment["ERAFT_REWRITE"] == "1" {
      try (text[..<start] + SweepTable.reference).write(to: page, atomically: true, encoding: .utf8)
    }
    let again = try String(contentsOf: page, encoding: .utf8)
    #expect(again[start...] == SweepTable.reference, "run the tests with ERAFT_REWRITE=1 to regenerate the page")
  }
}
