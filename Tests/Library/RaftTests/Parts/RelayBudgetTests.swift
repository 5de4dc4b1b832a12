import Testing

@testable import Raft

@Suite struct RelayBudgetTests {
  /// A secretary whose interface sends 1,000 bytes per second, and whose leader obeys its limit.
  private struct Secretary {
    var budget = RelayBudget()
    var followers = 0
    private var (now, bytesSent) = (Instant.zero, 0)

    mutating func serve(_ wanted: Int, bytesPerCopy: Int, seconds: Int) {
      for _ in 0..<seconds * 10 {
        let assigned = min(wanted, budget.limit ?? .max)
        if exchange(&followers, with: assigned) != assigned { budget.beginAssignment(at: now) }
        for slot in 0..<followers { budget.recordSent(to: n(slot), at: now) }
        now = now + .milliseconds(100)
        bytesSent += min(1_000, followers * bytesPerCopy) / 10
        let egress = EgressStatus(isBusy: followers * bytesPerCopy >= 1_000, bytesSent: bytesSent)
        if budget.isWatching(at: now) { _ = budget.update(egress, at: now) }
      }
    }
  }

  @Test(arguments: [(100, 6), (190, 5), (300, 3), (600, 2)])
  func takeoverIsLimitedToSpareCapacity(bytesPerCopy: Int, affordable: Int) {
    var secretary = Secretary()
    secretary.serve(2, bytesPerCopy: bytesPerCopy, seconds: 10)
    #expect(secretary.budget.limit == nil)
    secretary.serve(6, bytesPerCopy: bytesPerCopy, seconds: 6)
    for _ in 0..<60 {
      secretary.serve(6, bytesPerCopy: bytesPerCopy, seconds: 1)
      #expect(secretary.followers == affordable)
    }
    secretary.serve(6, bytesPerCopy: 100, seconds: 40)
    #expect(secretary.followers == 6 && secretary.budget.limit == nil)
  }
}
