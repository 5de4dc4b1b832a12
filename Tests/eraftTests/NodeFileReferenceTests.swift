import Foundation
import RaftExperiment
import RaftYAMLSchema
import TestSupport
import Testing

/// docs/reference/service/node-files.md agrees with the key declarations.
struct NodeFileReferenceTests {
  private let path = Checkout.path("docs/reference/service/node-files.md")

  @Test func theTableIsGenerated() throws {
    let header = "| key | value | default | meaning |\n| --- | --- | --- | --- |\n"
    let page = try String(contentsOfFile: path, encoding: .utf8)
    func row(_ key: SpecKey) -> String { "| `\(key.path)` | \(key.type) | \(key.fallback) | \(key.meaning) |\n" }
    let specRows = Set(SpecReference.keys.map(row))
    let rows = NodeFile.keys.map(row).filter { !specRows.contains($0) }
    let shared = NodeFile.keys.filter { specRows.contains(row($0)) }.map { "`\($0.path)`" }.joined(separator: ", ")
    let start = String(page[..<(try #require(page.firstRange(of: header)).upperBound)])
    let expected = "\(start)\(rows.joined())\nThese keys are [the same as in a spec](../spec.md): \(shared).\n"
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
