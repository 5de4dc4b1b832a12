import Raft
import RaftWire
import Testing

@Suite struct GroupViewTests {
  @Test(
    "A member with a stalled disk has no report, unlike one whose disk is nearly full",
    arguments: [
      ("disk stalled: no write has completed for 5 s", false), ("disk nearly full: 1 MB free, 9 MB needed", true),
    ])
  func diskTrouble(text: String, hasReport: Bool) throws {
    var status = GoldenFrames.status
    (status.fault, status.diskTrouble) = (nil, text)
    let view = try #require(GroupView(leader: status, others: []))
    #expect(view.reports.isEmpty != hasReport)
  }
}
