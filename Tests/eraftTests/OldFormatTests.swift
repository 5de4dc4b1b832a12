import ArgumentParser
import Foundation
import TestSupport
import Testing

@testable import RaftTraces
@testable import eraft

@Suite("Run directories of the first format")
struct OldFormatTests {
  private static let fixture = Checkout.path("Tests/Testbed/Traces/TracesTests/Format1")

  @Test("eraft check passes them, and says which metrics follow older definitions")
  func check() throws {
    let outcome = try CheckCommand.parse([Self.fixture]).outcome()
    #expect(outcome.code == .success, "\(outcome)")
    let text = outcome.output.joined(separator: "\n")
    #expect(text.contains("older definitions"))
    for figure in RunFormat.first.metricsWithOlderDefinitions { #expect(text.contains(figure)) }
  }
}
