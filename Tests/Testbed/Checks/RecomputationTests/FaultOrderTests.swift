import Foundation
import Testing

@testable import RaftRecomputation

@Suite struct FaultOrderTests {
  @Test("Only a failed fault may be listed after one that began later", arguments: ["failed", "skipped"])
  func order(outcome: String) throws {
    let path = NSTemporaryDirectory() + "eraft-faults-\(UUID().uuidString).csv"
    defer { try? FileManager.default.removeItem(atPath: path) }
    try """
    at_s,until_s,fault,target,resolved,outcome,detail
    6.000000,,crash,a.0,a.0,injected,
    5.000000,,remove,b.0,b.0,\(outcome),

    """.write(toFile: path, atomically: true, encoding: .utf8)
    let isAccepted = (try? TimeOrderCheck.checkFaults(path: path)) != nil
    #expect(isAccepted == (outcome == "failed"))
  }
}
