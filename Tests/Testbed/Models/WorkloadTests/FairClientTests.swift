import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import Testing

@testable import RaftWorkload

@Suite("Clients: sharing reads among replicas, and random think times") struct FairClientTests {
  /// Members 0 to 2 are at site 0, and member 3 at site 1. Node 9 is an observer.
  private func world(
    at site: UInt16 = 0, observers: [UInt32] = [9], routing: ClientSettings.ReadRouting = .nearest
  ) throws -> World {
    var clients = try clients(
      [phase(.readOnly, .constant(rate: 400))], servers: [0, 1, 2, 3], stop: .seconds(10), site: site, of: Int(site) + 1
    ) { $0.linearizableReads = routing }
    for node in 0...3 { clients.setSite(of: NodeID(UInt32(node)), to: SiteID(node < 3 ? 0 : 1)) }
    clients.setReaders(observers.map { NodeID($0) })
    return World(clients)
  }

  private func expectEqualShares(_ world: World, among nodes: [UInt32]) {
    #expect(world.records.allSatisfy { $0.isOK })
    let served = Dictionary(grouping: world.records, by: { $0.server?.rawValue ?? .max }).mapValues(\.count)
    #expect(served.keys.sorted() == nodes)
    let share = Double(world.records.count) / Double(nodes.count)
    #expect(served.values.allSatisfy { abs(Double($0) / share - 1) < 0.15 }, "\(served)")
  }

  @Test("With nearest, all replicas at the site share the reads; otherwise its observers do")
  func shares() throws {
    for (world, nodes) in [
      (try world(), [0, 1, 2, 9] as [UInt32]), (try world(routing: .leader), [9]),
      (try world(at: 2, observers: []), [0, 1, 2]), (try world(at: 2), [9]),
    ] {
      var world = world
      world.run(until: .distantFuture, prompt)
      expectEqualShares(world, among: nodes)
    }
  }

  @Test("A replica that rejects reads costs them one local round trip, and is used as soon as it serves")
  func rejecting() throws {
    var world = try world()
    world.run(until: .distantFuture) { send, now in
      send.to == NodeID(1) && now < milliseconds(5_000)
        ? .answer(.redirect(to: NodeID(3)), .follower, after: .milliseconds(1)) : prompt(send, now)
    }
    #expect(world.records.allSatisfy { $0.isOK && $0.latency <= .milliseconds(11) && $0.server != NodeID(3) })
    #expect(world.records.count { $0.attempts > 1 } <= 50)
    #expect(world.records.contains { $0.server == NodeID(1) && $0.intended < milliseconds(5_200) })
  }

  @Test("A replica that is down delays the reads sent to it before the first timeout, and single probes after it")
  func down() throws {
    var world = try world()
    world.run(until: .distantFuture) { send, now in send.to == NodeID(1) ? .silence : prompt(send, now) }
    expectEqualShares(world, among: [0, 2, 9])
    #expect(world.records.allSatisfy { $0.attempts <= 2 })
    #expect(world.records.count { $0.attempts > 1 && $0.intended > milliseconds(1_100) } <= 2)
  }

  @Test("A site that has lost all its replicas shares those of the nearest site, observers too, until one is back")
  func lostSite() throws {
    var world = try world()
    world.clients.setReaders([NodeID(10), NodeID(11)], at: SiteID(1))
    world.run(until: .distantFuture) { send, now in
      [3, 10, 11].contains(send.to.rawValue) || now > milliseconds(7_000) ? prompt(send, now) : .silence
    }
    func servers(from start: Int64, to end: Int64) -> Set<UInt32> {
      let records = world.records.filter { $0.isOK && (milliseconds(start)..<milliseconds(end)).contains($0.intended) }
      return Set(records.compactMap { $0.server?.rawValue })
    }
    #expect(servers(from: 5_000, to: 7_000) == [3, 10, 11])
    #expect(servers(from: 9_500, to: 10_000).isDisjoint(with: [3, 10, 11]))
  }

  @Test("Think times are the fixed part plus an exponential one")
  func thinkJitter() throws {
    var load = phase(.readOnly, .closed(clients: 1, think: .milliseconds(10)))
    load.thinkJitter = .milliseconds(5)
    var world = World(try clients([load], stop: .seconds(100)))
    world.run(until: .distantFuture, prompt)
    let extra = zip(world.records.dropFirst(), world.records).map {
      Double(($0.intended - $1.ended).nanoseconds) / 1e6 - 10
    }
    let count = Double(extra.count)
    #expect(extra.allSatisfy { $0 >= 0 } && abs(extra.reduce(0, +) / count - 5) < 0.3)
    // 1/e of an exponential distribution lies above its mean.
    #expect(abs(Double(extra.count { $0 > 5 }) / count - 0.368) < 0.03)
  }
}
