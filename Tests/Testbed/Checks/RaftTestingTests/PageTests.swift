import Foundation
import Raft
import RaftTesting
import TestSupport
import Testing

@Suite("The page on testing a state machine") struct PageTests {
  /// A `Theatre` whose snapshot omits the last seat.
  private struct LossyTheatre: StateMachine {
    var theatre = Theatre()

    mutating func apply(_ command: [UInt8]) -> [UInt8] { theatre.apply(command) }
    func answer(_ query: [UInt8]) -> [UInt8] { theatre.answer(query) }
    func snapshot() -> [[UInt8]] { theatre.snapshot().dropLast() }
    mutating func restore(_ part: [UInt8]) { theatre.restore(part) }
  }

  private let page: String

  init() throws { page = try String(contentsOfFile: Checkout.path("docs/guides/library/testing.md"), encoding: .utf8) }

  @Test func showsATestOfThisSuite() throws {
    let path = Checkout.path("Tests/Testbed/Checks/RaftTestingTests/TheatreTests.swift")
    #expect(try page.contains("```swift\n\(String(contentsOfFile: path, encoding: .utf8))```"))
  }

  @Test func showsTheRealFailure() async throws {
    let trial = RaftTrial(
      LossyTheatre(),
      commands: { random in [UInt8(random.next(below: 20)), UInt8(random.next(below: 100))] },
      queries: { _ in [] })
    let failure = try #require(await failureThrown(by: trial, seeds: 1...1_000))
    let isShown = page.contains("```text\n\(failure)\n```")
    #expect(isShown, "\(failure)")
  }
}
