import Raft
import RaftBase
import Testing

@testable import RaftWorkload

/// Which server the clients of a site choose, given past timeouts.
@Suite("Clients: which servers are avoided, and for how long") struct ServerTableTests {
  static let avoidance = TimeSpan.milliseconds(10)

  /// Two servers, the nearer of which timed out `silences` times in a row, last at `now`.
  static func table(silences: Int, at now: Instant) -> ServerTable {
    var table = ServerTable([NodeID(0), NodeID(1)])
    for _ in 0..<silences { table.recordTimeout(of: NodeID(0), asked: .distantFuture, at: now, avoidance: avoidance) }
    return table
  }

  @Test(
    "Each consecutive timeout doubles how long a server is avoided, up to 64 times",
    arguments: [(1, 1), (2, 2), (3, 4), (4, 8), (5, 16), (6, 32), (7, 64), (8, 64), (62, 64), (63, 64), (100, 64)])
  func avoidance(silences: Int, factor: Int64) {
    let now = milliseconds(1_000)
    let table = Self.table(silences: silences, at: now)
    let end = now + Self.avoidance * factor
    #expect(table.pick(skipping: 0, at: end - .nanoseconds(1)) == NodeID(1))
    #expect(table.pick(skipping: 0, at: end) == NodeID(0))
  }

  @Test("A server that is the target of a redirect is avoided only for the initial backoff", arguments: [1, 2, 7, 100])
  func distrust(silences: Int) {
    let now = milliseconds(1_000)
    let table = Self.table(silences: silences, at: now)
    let end = now + Self.avoidance
    #expect(!table.isUsable(NodeID(0), at: end - .nanoseconds(1)))
    #expect(table.isUsable(NodeID(0), at: end))
    #expect(table.isUsable(NodeID(1), at: now) && table.isUsable(NodeID(7), at: now))
  }

  @Test("A timely reply ends the backoff and resets the timeout count")
  func answer() {
    let now = milliseconds(1_000)
    var table = Self.table(silences: 5, at: now)
    table.recordResponse(of: NodeID(1))
    #expect(table.pick(skipping: 0, at: now) == NodeID(1))
    table.recordResponse(of: NodeID(0))
    #expect(table.pick(skipping: 0, at: now) == NodeID(0) && table.isUsable(NodeID(0), at: now))
    table.recordTimeout(of: NodeID(0), asked: .distantFuture, at: now, avoidance: Self.avoidance)
    #expect(table.pick(skipping: 0, at: now) == NodeID(1) && !table.isUsable(NodeID(0), at: now))
    #expect(table.pick(skipping: 0, at: now + Self.avoidance) == NodeID(0))
  }

  @Test("A new list keeps the state of the remaining servers, and their replies still count")
  func replacing() {
    let now = milliseconds(1_000)
    var table = Self.table(silences: 3, at: now)
    table.leader = NodeID(1)
    table.replace(with: [NodeID(0), NodeID(2)])
    #expect(table.leader == nil)
    #expect(table.pick(skipping: 0, at: now + Self.avoidance * 4 - .nanoseconds(1)) == NodeID(2))
    table.recordResponse(of: NodeID(0))
    #expect(table.pick(skipping: 0, at: now) == NodeID(0))
  }

  @Test("If all servers are avoided, the nearest are still tried, round robin")
  func allSilent() {
    let now = milliseconds(1_000)
    var table = Self.table(silences: 1, at: now)
    table.recordTimeout(of: NodeID(1), asked: .distantFuture, at: now, avoidance: Self.avoidance)
    #expect((0..<3).map { table.pick(skipping: $0, at: now) } == [NodeID(0), NodeID(1), NodeID(0)])
  }

  @Test("If all servers are avoided, the one that timed out last is tried last")
  func deadNearest() {
    var table = ServerTable([NodeID(0), NodeID(1)])
    table.recordTimeout(of: NodeID(1), asked: .distantFuture, at: milliseconds(10), avoidance: Self.avoidance)
    table.recordTimeout(of: NodeID(0), asked: .distantFuture, at: milliseconds(20), avoidance: Self.avoidance)
    #expect(table.pick(skipping: 0, at: milliseconds(20)) == NodeID(1))
    table.skip(Self.avoidance)
    #expect(table.pick(skipping: 0, at: milliseconds(20)) == NodeID(0))
  }

  @Test("The search for a leader passes over a site while two of its servers are avoided")
  func lostSite() {
    let (nodes, now) = ((0..<5).map { NodeID($0) }, milliseconds(1_000))
    let sites = Dictionary(uniqueKeysWithValues: zip(nodes, [0, 0, 0, 1, 1].map { SiteID($0) }))
    var table = ServerTable(nodes)
    for node in [nodes[0], nodes[4]] { table.recordTimeout(of: node, asked: now, at: now, avoidance: Self.avoidance) }
    #expect(table.pickForLeader(skipping: 0, at: now, sites: sites) == nodes[1])
    table.recordTimeout(of: nodes[1], asked: now, at: now, avoidance: Self.avoidance)
    #expect(table.pickForLeader(skipping: 0, at: now, sites: sites) == nodes[3])
    #expect(table.pick(skipping: 0, at: now) == nodes[2])
    table.recordTimeout(of: nodes[3], asked: now, at: now, avoidance: Self.avoidance)
    #expect((0..<5).allSatisfy { table.pickForLeader(skipping: $0, at: now, sites: sites) == nodes[2] })
  }

  @Test("A leader that times out is no longer assumed to lead")
  func silentLeader() {
    var table = ServerTable([NodeID(0), NodeID(1)])
    table.leader = NodeID(1)
    table.recordTimeout(of: NodeID(0), asked: .distantFuture, at: .zero, avoidance: Self.avoidance)
    #expect(table.leader == NodeID(1))
    table.recordTimeout(of: NodeID(1), asked: .distantFuture, at: .zero, avoidance: Self.avoidance)
    #expect(table.leader == nil)
  }

  @Test("Servers that share the load are used round robin; one that timed out is probed by one client at a time")
  func trial() {
    let start = milliseconds(1_000)
    let trial = TimeSpan.milliseconds(100)
    var table = ServerTable([NodeID(0), NodeID(1)])
    #expect(
      (0..<4).map { _ in table.share(at: start, trial: trial, load: { _ in 0 }) }
        == [0, 1, 0, 1].map { NodeID($0) })
    table.recordTimeout(of: NodeID(0), asked: start, at: start, avoidance: Self.avoidance)
    #expect((0..<4).allSatisfy { _ in table.share(at: start, trial: trial, load: { _ in 0 }) == NodeID(1) })
    let end = start + Self.avoidance
    #expect(table.share(at: end, trial: trial, load: { _ in 0 }) == NodeID(0))
    #expect((0..<4).allSatisfy { _ in table.share(at: end, trial: trial, load: { _ in 0 }) == NodeID(1) })
    // It replies, and shares the load again.
    table.recordResponse(of: NodeID(0))
    #expect(
      (0..<4).map { _ in table.share(at: end, trial: trial, load: { _ in 0 }) }
        == [0, 1, 0, 1].map { NodeID($0) })
  }

  @Test("The least loaded server is chosen, and ties are broken round robin")
  func leastLoaded() {
    var table = ServerTable((0..<4).map { NodeID($0) })
    let load = { (node: NodeID) in [3, 1, 2, 1][Int(node.rawValue)] }
    #expect((0..<4).map { _ in table.share(at: .zero, trial: .zero, load: load)?.rawValue } == [1, 3, 1, 3])
    table.recordTimeout(of: NodeID(1), asked: .distantFuture, at: .zero, avoidance: Self.avoidance)
    #expect((0..<4).allSatisfy { _ in table.shareRetry(load: load) == NodeID(3) })
  }

  @Test("Concurrent timeouts at one server count as one")
  func oneSilence() {
    let start = milliseconds(1_000)
    var table = ServerTable([NodeID(0)])
    for late in 0..<100 as Range<Int64> {
      table.recordTimeout(
        of: NodeID(0), asked: start - .milliseconds(100 - late), at: start + .milliseconds(late), avoidance: .seconds(2)
      )
    }
    #expect(table.share(at: start + .milliseconds(1_999), trial: .zero, load: { _ in 0 }) == nil)
    #expect(table.share(at: start + .seconds(2), trial: .zero, load: { _ in 0 }) == NodeID(0))
  }

  @Test func aShortenedBackoffStillAllowsOneProbeAtATime() {
    let now = milliseconds(1_000)
    var table = Self.table(silences: 7, at: now)
    let chosen = [now, now + Self.avoidance, now + Self.avoidance].map { time in
      table.shortenBackoff()
      return table.share(at: time, trial: .seconds(1)) { $0.slot }
    }
    #expect(chosen == [NodeID(1), NodeID(0), NodeID(1)])
  }
}
