import Foundation
import RaftExperiment
import TestSupport
import Testing

/// docs/reference/service/node-files.md agrees with the key declarations.
struct NodeFileReferenceTests {
  private let path = Checkout.path("docs/reference/service/node-files.md")

  @Test func theTableIsGenerated() throws {
    let header = "| key | value | default | meaning |\n| --- | --- | --- | --- |\n"
    let page = try String(contentsOfFile: path, encoding: .utf8)
    let rows = NodeFile.keys.map { "| `\($0.path)` | \($0.type) | \($0.fallback) | \($0.meaning) |\n" }
    let expected = String(page[..<(try #require(page.firstRange(of: header)).upperBound)]) + rows.joined()
    if ProcessInfo.processInfo.environment["ERAFT_REWRITE"] == "1" {
      return try expected.write(toFile: path, atomically: true, encoding: .utf8)
    }
    #expect(page == expected, "run this test with ERAFT_REWRITE=1 to regenerate the table")
  }

  @Test func theExampleIsValid() throws {
    let page = try String(contentsOfFile: path, encoding: .utf8)
    let example = try #require(page.firstMatch(of: /```yaml\n([^`]*)```/))
    #expect(try NodeFile.parse(String(example.1)).tls != nil)
  }
}
