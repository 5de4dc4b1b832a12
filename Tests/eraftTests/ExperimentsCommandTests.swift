import Foundation
import TestSupport
import Testing

@testable import eraft

@Suite("eraft experiments")
struct ExperimentsCommandTests {
  private static let root = Checkout.root

  @Test("lists every experiment that has a spec, and no missing spec")
  func everySpecIsListed() throws {
    let folder = Self.root.appendingPathComponent("experiments/iwqos19")
    let files = try FileManager.default.contentsOfDirectory(atPath: folder.path).filter { $0.hasSuffix(".yaml") }
    let listed = Set(PaperExperiment.all.map { $0.spec.split(separator: "/").last.map { "\($0).yaml" } ?? "" })
    #expect(listed == Set(files))
  }

  @Test("the page on the paper's experiments has the same table")
  func pageHasTheTable() throws {
    let page = Self.root.appendingPathComponent("docs/results/reproduction.md")
    let text = try String(contentsOf: page, encoding: .utf8)
    #expect(text.contains(PaperExperiment.reference), "the table should be:\n\(PaperExperiment.reference)")
  }
}
