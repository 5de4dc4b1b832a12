import Foundation
import Raft
import RaftBase
import TestSupport
import Testing

@testable import RaftTraces

@Suite struct RemarkTests {
  private static let kinds = Remark.Kind.catalogue.flatMap(\.value)

  @Test func theTextIsMadeFromTheFields() {
    let remark = Remark(.nodeCutShort, ["nodes": ["a", "{age_s}", "c", "d"], "count": 4, "age_s": 0.26])
    #expect(remark.text == "a, {age_s}, c and 1 more never served: the run ended at most 0.3 s after they started")
    #expect(remark["nodes"] == .list(["a", "{age_s}", "c", "d"]) && remark["age_s"] == .number(0.3))
    #expect(Remark(.nodeCutShort, ["nodes": ["a"], "count": 1, "age_s": 2.0]).text.hasSuffix("2.0 s after it started"))
  }

  @Test func onlyTheTextRoundsATimeSpan() {
    let remark = Remark(.providerNotice, ["node": "a", "at_s": TimeSpan.milliseconds(4638), "left_s": TimeSpan.zero])
    #expect(remark["at_s"] == .number(4.638) && remark.text.contains("after 4.6 s"))
  }

  @Test func aRemarkSurvivesJSON() throws {
    let remark = Remark(.quorumLost, ["groups": ["g\"0"], "duration_s": 12.5, "voters": ["a.0", "a.1"]])
    var json = JSONWriter()
    remark.write(to: &json)
    #expect(try Remark(json: Data(json.bytes)) == remark)
  }

  @Test func theMostSeriousComeFirst() {
    let remarks = [Remark(.clockOffsets), Remark(.sampledStaleness), Remark(.nothingMeasured), Remark(.policyNotAsked)]
    #expect(
      remarks.bySeverity.map(\.code) == ["nothing-measured", "sampled-staleness", "policy-not-asked", "clock-offsets"])
  }

  @Test(arguments: ["Format4/sampled", "Format5/sampled"]) func releasedRemarksKeepTheirText(fixture: String) throws {
    let directory = Checkout.path("Tests/Testbed/Traces/TracesTests/\(fixture)")
    let json = try JSONSerialization.jsonObject(
      with: Data(contentsOf: URL(fileURLWithPath: "\(directory)/manifest.json")))
    let remarks = try Manifest(directory: directory).remarks
    #expect(!remarks.isEmpty && remarks.allSatisfy { $0.is(.unclassified) })
    #expect(remarks.map(\.text) == (json as? [String: Any])?["remarks"] as? [String])
  }

  /// Many remarks need a broken host to occur, so the sources are read instead.
  @Test func everyRemarkInTheSourcesHasTheFieldsOfItsKind() throws {
    let root = Checkout.path("Sources/Testbed")
    var used: Set<String> = []
    for file in try FileManager.default.subpathsOfDirectory(atPath: root) where file.hasSuffix(".swift") {
      let text = try String(contentsOfFile: "\(root)/\(file)", encoding: .utf8)
      for call in text.components(separatedBy: "Remark(").dropFirst() {
        guard let name = call.prefixMatch(of: /\s*\.(\w+)/)?.1 else { continue }
        let code = name.replacing(/[A-Z]/) { "-\($0.0.lowercased())" }
        let kind = try #require(Self.kinds.first { $0.code == code }, "\(code) is not in the catalogue")
        var depth = 1
        let arguments = call.prefix { character in
          depth += character == "(" ? 1 : character == ")" ? -1 : 0
          return depth > 0
        }
        #expect(Set(arguments.matches(of: /"([a-z_]+)":/).map { String($0.1) }) == kind.fields, "\(file): \(code)")
        used.insert(kind.code)
      }
    }
    let ofPython = ["import-caveat", "percentiles-of-windows", "operations-edited"]
    #expect(Self.kinds.map(\.code).sorted() == (used + ofPython).sorted())
  }
}
