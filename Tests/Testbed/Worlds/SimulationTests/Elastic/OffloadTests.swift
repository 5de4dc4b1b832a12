import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWire
import RaftWorkload
import Testing

@testable import RaftSimulation

/// How much secretaries reduce the leader's egress (the elastic paper's F x L against (F_rest + S) x L).
@Suite("Offload") struct OffloadTests {
  struct Case: CustomTestStringConvertible {
    var followers: Int
    var secretaries: Int
    var capacity = 64
    var acknowledgements = Settings.AcknowledgementRoute.direct

    var relayed: Int { min(followers, secretaries * capacity) }
    var testDescription: String {
      "\(followers) followers, \(secretaries) secretaries of \(capacity), answers \(acknowledgements)"
    }
  }

  static let cases: [Case] =
    [4, 8, 16, 30].flatMap { followers in
      [0, 1, 2, 4].map { Case(followers: followers, secretaries: $0) }
    } + [
      Case(followers: 16, secretaries: 2, capacity: 4), Case(followers: 30, secretaries: 4, capacity: 5),
      Case(followers: 8, secretaries: 2, acknowledgements: .carried),
    ]

  static let writes = 200
  static let valueBytes = 4_096

  /// The leader's egress in one case, with sequential writes.
  struct Egress {
    /// All bytes that the leader sent.
    var bytes: Int
    /// The size of the entries in the log.
    var log: Int
    /// The leader's bytes other than entries: batch frames, commit indices, heartbeats and responses.
    var framing: Int
    /// The tolerance for enlistments, whose times the test does not know.
    var slack: Int
  }

  func measure(_ kind: Case) throws -> Egress {
    var raft = Settings()
    raft.acknowledgements = kind.acknowledgements
    var simulation = try makeGroup(at: Array(repeating: 0, count: kind.followers + 1), raft: raft)
    try simulation.hire(kind.secretaries, .secretary(capacity: UInt16(kind.capacity)), at: 0)
    let leader = try simulation.begin()
    guard case .elected(_, _, let since)? = simulation.observations.leadership.last else { throw NobodyLeads() }
    let start = simulation.now
    let (before, index) = (simulation.counters(leader), simulation.lastPosition(of: leader).index)
    let rate = 40
    try simulation.addClients(
      makeClients(
        servers: [leader], arrival: .constant(rate: Double(rate)), value: Self.valueBytes,
        stop: .seconds(60)))
    simulation.run(until: start + .milliseconds(Int64(Self.writes * 1_000 / rate)))
    simulation.drain()
    let span = simulation.now - start
    let after = simulation.counters(leader)
    let (violation, agree, ok) = (simulation.violation, simulation.replicasAgree(), simulation.outcomes().ok)
    #expect(violation == nil)
    #expect(agree)
    #expect(ok >= Self.writes - 1)
    let log = simulation.logBytes(of: leader, after: index)

    // Every write is broadcast separately: first its entry, then its commit index.
    func size(targets: Int) -> Int {
      Self.size(
        .relayAppend(
          RelayAppend(
            append: Self.empty, incarnation: Incarnation(1), assignment: 1,
            targets: Array(repeating: RelayTarget(node: leader, next: LogIndex(1)), count: targets))))
    }
    let direct = kind.followers - kind.relayed
    let wave =
      kind.secretaries * size(targets: 0) + kind.relayed * (size(targets: 1) - size(targets: 0))
      + direct * Self.size(.appendEntries(Self.empty))
    let interval = raft.heartbeatInterval.nanoseconds
    let rounds = (simulation.now - since).nanoseconds / interval - (start - since).nanoseconds / interval
    let heartbeat = Self.size(.heartbeat(Heartbeat(term: .zero, round: .zero, commit: .zero)))
    let reply = FrameEncoder.size(
      of: ClientReply(client: ClientID(0), sequence: SequenceNumber(0), outcome: .done(.stored), role: .leader))
    let answer = Self.size(.enlistmentAnswer(EnlistmentAnswer(term: .zero, leader: nil, asked: .zero)))
    let enlistments = kind.secretaries * Int(span.nanoseconds / interval)
    return Egress(
      bytes: after.bytesOut - before.bytesOut, log: log,
      framing: 2 * ok * wave + Int(rounds) * kind.followers * heartbeat + ok * reply + enlistments * answer,
      slack: kind.secretaries * answer)
  }

  static func size(_ message: Message) -> Int {
    FrameEncoder.size(of: Envelope(from: NodeID(0), to: NodeID(1), message: message))
  }

  static let empty = AppendEntries(term: .zero, round: .zero, previous: .zero, commit: .zero, entries: [])

  @Test("A leader sends the log once to every secretary and to every follower that none serves", arguments: cases)
  func oneCopyForEachRoute(kind: Case) throws {
    let egress = try measure(kind)
    let copies = kind.followers - kind.relayed + kind.secretaries
    let payload = egress.bytes - egress.framing
    #expect(abs(payload - copies * egress.log) <= egress.slack, "\(egress)")
    // The payload, without framing, is within 5 % of one copy of the log per route.
    let ratio = Double(payload) / Double(egress.log)
    #expect(abs(ratio - Double(copies)) <= 0.05 * Double(copies))
    print(
      "\(kind.testDescription): \(egress.bytes) B sent, log \(egress.log) B x \(ratio), framing \(egress.framing) B"
    )
  }

  @Test("The leader sends no more with full windows, concurrent writes and busy machines", arguments: [256, 24, 8])
  func crowdedWrites(window: Int) throws {
    var raft = Settings()
    raft.maximumInflightMessages = window
    let (followers, secretaries) = (16, 2)
    var link = LinkModel(delay: .zero)
    link.jitter = .gamma(shape: 2, scale: .milliseconds(1))
    var simulation = try makeGroup(
      at: [0] + Array(repeating: 1, count: followers), roundTrip: .milliseconds(80), machine: FaultTests.machine,
      link: link, raft: raft)
    try simulation.hire(secretaries, .secretary(capacity: 64), at: 1, machine: FaultTests.machine)
    let leader = try simulation.begin(at: 0)
    let (before, index) = (simulation.counters(leader), simulation.lastPosition(of: leader).index)
    try simulation.addClients(
      makeClients(servers: [leader], arrival: .poisson(rate: 400), value: 4_096, stop: .seconds(60)))
    simulation.run(until: simulation.now + .seconds(3))
    simulation.drain()
    let after = simulation.counters(leader)
    let log = simulation.logBytes(of: leader, after: index)
    let payload = Double(after.bytesOut - before.bytesOut) / Double(log)
    print("window \(window): the leader sends its log \(payload) times for \(followers) followers")
    let (takenOver, gaps) = (simulation.nodeCounters.relaysTakenOver, simulation.secretaryCounters.gaps)
    simulation.expectSound()
    #expect(takenOver == 0 && gaps == 0)
    // A fifth for frames, of which there are two for each entry.
    #expect(payload < 1.2 * Double(secretaries))
  }
}
