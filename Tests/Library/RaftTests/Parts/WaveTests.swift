import Testing

@testable import Raft

@Suite("A broadcast to members at different log positions") struct WaveTests {
  @Test(arguments: [1, 2])
  func eachIsSentTheEntriesAfterItsOwnPosition(lagging: Int) throws {
    var leader = Solo()
    leader.lead()
    leader.receive(accepted(1, 1), from: 3 - lagging)
    leader.node.progress[lagging].resume()
    let sent = try leader.turn { node, _ in _ = try node.propose([7]) }
    let (first, second) = (leader.node.entry(at: LogIndex(1)), leader.node.entry(at: LogIndex(2)))
    #expect(sent.filter { $0.to == n(lagging) }.appends.map(\.entries) == [[first, second]])
    #expect(sent.filter { $0.to != n(lagging) }.appends.map(\.entries) == [[second]])
  }
}
