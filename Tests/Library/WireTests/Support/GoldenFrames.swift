@testable import Raft
@testable import RaftKeyValue
@testable import RaftReplica
@testable import RaftWire

/// The frames of the golden tests.
enum GoldenFrames {
  private static let position = LogPosition(index: LogIndex(0x21), term: Term(0x12))
  private static let configuration = Configuration(
    voters: [NodeID(1), NodeID(2)], outgoing: [NodeID(1)], learners: [NodeID(7)], learnersNext: [],
    leavesAutomatically: true)
  private static let snapshot = SnapshotDescription(last: position, configuration: configuration)
  private static let entries = [
    Entry(term: Term(0x12), payload: .empty),
    Entry(term: Term(0x13), payload: .command([0xC0, 0xC1, 0xC2])),
    Entry(
      term: Term(0x13),
      payload: .configuration(
        ConfigurationChange([.addVoter(NodeID(5)), .remove(NodeID(6))], transition: .jointThenLeave))),
  ]
  private static let append = AppendEntries(
    term: Term(0x13), round: Round(0x44), previous: position, commit: LogIndex(0x20), entries: entries)
  private static let node = NodeIntroduction(
    node: NodeID(4), incarnation: 0x99, role: .voter, locality: Locality(2), site: "eu")
  private static let time = Instant(nanoseconds: 0x1122)
  private static let run = MemberRun(start: 0x07, mark: 0xE1, founding: 0xF1)
  private static let accepted = Envelope(
    from: NodeID(3), to: NodeID(1),
    message: .appendAccepted(AppendAccepted(term: Term(0x13), round: Round(0x44), match: LogIndex(0x24))),
    via: NodeID(9))

  static func frame(_ kind: FrameKind) -> Frame {
    switch kind {
    case .hello:
      .hello(
        Hello(
          cluster: ClusterID(high: 0xAABB, low: 0xCCDD),
          receiver: NodeID(1), sender: .node(node), groupCount: 6, run: run))
    case .helloReply:
      .helloReply(.accepted(Welcome(node: node, groupCount: 6, run: run)))
    case .ping: .ping(Ping(sentAt: Instant(nanoseconds: 0x1122)))
    case .pong: .pong(Pong(pingSentAt: Instant(nanoseconds: 0x1122), sentAt: Instant(nanoseconds: -2)))
    case .rest: .rest(QuiescenceNotice(term: Term(3), last: LogIndex(0x44)))
    case .clientRequest:
      .clientRequest(
        ClientRequest(
          client: ClientID(0x51), sequence: SequenceNumber(0x52),
          operation: .compareAndSwap(Key("k"), expected: [1, 2], new: [3]), consistency: .linearizable))
    case .shardRequest:
      .shardRequest(
        ShardRequest(
          mover: ClientID(0x51), sequence: SequenceNumber(0x52),
          order: .collect(part: 8, for: GroupID(7), by: RoutingVersion(6))))
    case .clientReply:
      .clientReply(
        ClientReply(
          client: ClientID(0x51), sequence: SequenceNumber(0x52), outcome: .done(.swapped(false, found: [9])),
          role: .leader))
    case .adminRequest:
      .adminRequest(
        AdminRequest(
          id: 0x61,
          order: .setLink(
            LinkUpdate(
              peer: NodeID(2), delay: .milliseconds(1), jitter: .lognormal(median: .milliseconds(2), sigma: 0.5),
              lossPerMillion: 0x70, bitsPerSecond: 0x71, isPartitioned: true))))
    case .adminReply: .adminReply(AdminReply(id: 0x61, answer: .status(status)))
    default: .message(Envelope(from: NodeID(1), to: NodeID(2), message: message(kind)))
    }
  }

  private static var footprint: Raft.Footprint {
    var footprint = Raft.Footprint()
    footprint.insert(0x102)
    return footprint
  }

  private static var status: NodeStatus {
    var status = NodeStatus(node: node, part: .leader)
    status.term = Term(0x13)
    status.leader = NodeID(4)
    status.firstIndex = LogIndex(0x31)
    status.lastIndex = LogIndex(0x32)
    status.commitIndex = LogIndex(0x33)
    status.appliedIndex = LogIndex(0x34)
    status.snapshotIndex = LogIndex(0x35)
    status.configuration = Configuration(voters: [NodeID(4)])
    status.members = [
      NodeStatus.Member(
        node: NodeID(4), match: LogIndex(1), next: LogIndex(2), isActive: true,
        sending: .snapshot(received: 0x81, of: 0x82))
    ]
    status.fleet = [NodeStatus.FleetNode(node: NodeID(8), role: .secretary, serves: 3, isRetiring: true)]
    status.fault = "x"
    status.diskTrouble = "y"
    status.addresses = [PeerAddress(node: node, host: "h", port: 10_000)]
    return status
  }

  private static func message(_ kind: FrameKind) -> Message {
    switch kind {
    case .preVoteRequest: .preVoteRequest(PreVoteRequest(term: Term(0x13), last: position))
    case .preVoteResponse:
      .preVoteResponse(PreVoteResponse(term: Term(0x13), isGranted: true, committed: position))
    case .voteRequest: .voteRequest(VoteRequest(term: Term(0x13), last: position, isTransfer: true))
    case .voteResponse: .voteResponse(VoteResponse(term: Term(0x13), isGranted: true, committed: position))
    case .appendEntries: .appendEntries(append)
    case .appendAccepted: accepted.message
    case .appendRejected:
      .appendRejected(
        AppendRejected(term: Term(0x13), round: Round(0x44), previous: LogIndex(0x22), hint: position))
    case .heartbeat: .heartbeat(Heartbeat(term: Term(0x13), round: Round(0x44), commit: LogIndex(0x20)))
    case .heartbeatResponse: .heartbeatResponse(HeartbeatResponse(term: Term(0x13), round: Round(0x44)))
    case .installSnapshot:
      .installSnapshot(
        InstallSnapshot(
          term: Term(0x13), round: Round(0x44), snapshot: snapshot, offset: 0x100, bytes: [0xD0, 0xD1],
          isLast: true))
    case .snapshotReceived:
      .snapshotReceived(
        SnapshotReceived(
          term: Term(0x13), round: Round(0x44), last: LogIndex(0x21), progress: .wanted(offset: 0x102)))
    case .timeoutNow: .timeoutNow(TimeoutNow(term: Term(0x13), last: position))
    case .readIndexRequest: .readIndexRequest(ReadIndexRequest(term: Term(0x13), id: ReadID(0x81)))
    case .readIndexResponse:
      .readIndexResponse(ReadIndexResponse(term: Term(0x13), id: ReadID(0x81), index: LogIndex(0x21)))
    case .relayAppend:
      .relayAppend(
        RelayAppend(
          append: append, incarnation: Incarnation(0x91), assignment: 0x92,
          targets: [RelayTarget(node: NodeID(3), next: LogIndex(0x22))]))
    case .relayNotice:
      .relayNotice(RelayNotice(term: Term(0x13), incarnation: Incarnation(0x91), reason: .gap(NodeID(3))))
    case .carriedResponses: .carriedResponses(CarriedResponses(envelopes: [accepted]))
    case .enlistment:
      .enlistment(
        Enlistment(
          incarnation: Incarnation(0x91), locality: Locality(2), capacity: 64, isRetiring: false,
          feed: Enlistment.Holdings(term: Term(0x13), end: LogIndex(0x24), commit: LogIndex(0x20)),
          survey: Enlistment.Survey(
            asked: Instant(nanoseconds: 0x1122),
            paths: [
              Enlistment.Path(member: NodeID(3), roundTrip: TimeSpan(nanoseconds: 0x55)),
              Enlistment.Path(member: NodeID(4), roundTrip: nil),
            ])))
    case .enlistmentAnswer:
      .enlistmentAnswer(EnlistmentAnswer(term: Term(0x13), leader: NodeID(1), asked: Instant(nanoseconds: 0x1122)))
    case .feedRequest:
      .feedRequest(
        FeedRequest(
          stream: FeedStream(0xA1), want: .entries(after: position, window: 0x1000),
          conditions: FeedConditions(mostFeeds: 0x102, depth: 3, acceptsLeader: true)))
    case .feedEntries:
      .feedEntries(
        FeedEntries(
          stream: FeedStream(0xA1), term: Term(0x13), previous: position, entries: [entries[1]], leader: nil))
    case .feedSnapshot:
      .feedSnapshot(
        FeedSnapshot(stream: FeedStream(0xA1), snapshot: snapshot, offset: 0, bytes: [0xD0], isLast: false))
    case .feedRefusal: .feedRefusal(FeedRefusal(stream: FeedStream(0xA1)))
    case .quorumReadRequest: .quorumReadRequest(QuorumReadRequest(id: ReadID(0x81)))
    case .quorumReadResponse:
      .quorumReadResponse(
        QuorumReadResponse(
          id: ReadID(0x81), term: Term(0x13), last: LogIndex(0x24), configuration: configuration))
    case .leaseRequest: LeaseRequest(term: Term(0x13), incarnation: Incarnation(0x91), sent: time).wrapped
    case .leaseGrant:
      LeaseGrant(
        term: Term(0x13), incarnation: Incarnation(0x91), requested: time, span: .nanoseconds(0x55),
        floor: LogIndex(0x21)
      ).wrapped
    case .leaseRelease: LeaseRelease(term: Term(0x13), incarnation: Incarnation(0x91), through: time).wrapped
    case .leaseRecall: LeaseRecall(term: Term(0x13)).wrapped
    case .invalidation:
      Invalidation(term: Term(0x13), previous: LogIndex(0x21), last: LogIndex(0x24), footprint: footprint).wrapped
    case .invalidationAck:
      InvalidationAck(term: Term(0x13), incarnation: Incarnation(0x91), covered: LogIndex(0x24)).wrapped
    case .relayOffer: RelayOffer(isRetiring: true).wrapped
    case .feedCancel: FeedCancel(stream: FeedStream(0xA1)).wrapped
    case .feedKeepAlive:
      FeedKeepAlive(
        stream: FeedStream(0xA1), term: Term(0x13), leader: nil, progress: FeedProgress(depth: 1, isCatchingUp: true)
      ).wrapped
    case .delegateBusy: DelegateBusy(term: Term(0x13)).wrapped
    case .leaderQuery: LeaderQuery().wrapped
    case .leaderReply: LeaderReply(term: Term(0x13), leader: NodeID(7)).wrapped
    case .transferProbe:
      TransferProbe(term: Term(0x13), round: Round(0x44), target: NodeID(2), elector: NodeID(7)).wrapped
    default: preconditionFailure("\(kind) carries no message")
    }
  }

  /// The expected bytes in hex, derived from the format's documentation. Line breaks are only for wrapping.
  static let bytes: [FrameKind: String] = [
    .hello: """
    5200000001010300 6572616674000000 05000500ddcc0000 00000000bbaa0000 0000000001000000 0600010400000099
    0000000000000001 0200020000006575 0107000000000000 00e1000000000000 00f1000000000000 0000
    """,
    .helloReply: """
    3100000002010300 0006000400000099 0000000000000001 0200020000006575 0107000000000000 00e1000000000000
    00f1000000000000 00
    """,
    .ping: "0800000003010300 2211000000000000",
    .pong: "1000000004010300 2211000000000000 feffffffffffffff",
    .rest: "1000000005010300 0300000000000000 4400000000000000",
    .clientRequest: "2300000010010300 5100000000000000 5200000000000000 0104010000006b01 0200000001020100 000003",
    .shardRequest: "2300000011010300 5100000000000000 5200000000000000 0208000000000000 0007000600000000 000000",
    .clientReply: "1a00000012010300 5100000000000000 5200000000000000 0041040001010000 0009",
    .adminRequest: """
    3400000018010300 6100000000000000 090200000040420f 0000000000028084 1e00000000000000 00000000e03f7000
    0000017100000000 00000001
    """,
    .adminReply: """
    e200000019010300 6100000000000000 0204000000990000 0000000000010200 0200000065750413 0000000000000004
    0000003100000000 0000003200000000 0000003300000000 0000003400000000 0000003500000000 0000000001010001
    0000000400000000 0000000000000000 0000000100000004 0000000100000000 0000000200000000 0000000103810000
    0000000000820000 0000000000ffffff ffffffffff010000 0008000000030300 0101000000780100 0000790100000004
    0000009900000000 0000000102000200 0000657501000000 6810270000000000 0000000000000000
    0000
    """,
    .preVoteRequest: """
    3400000020010300 0100000002000000 ffffffff13000000 0000000021000000 0000000012000000 0000000000000000
    0000000000000000 00000000
    """,
    .preVoteResponse: """
    2600000021010300 0100000002000000 ffffffff13000000 0000000021000000 0000000012000000 000000000100
    """,
    .voteRequest: """
    3500000022010300 0100000002000000 ffffffff13000000 0000000021000000 0000000012000000 0000000001000000
    0000000000000000 0000000000
    """,
    .voteResponse: """
    2600000023010300 0100000002000000 ffffffff13000000 0000000021000000 0000000012000000 000000000100
    """,
    .appendEntries: """
    8700000024010300 0100000002000000 ffffffff13000000 0000000044000000 0000000021000000 0000000012000000
    0000000020000000 0000000003000000 4b00000012000000 0000000000000000 0000000013000000 0000000003000000
    01000000c0c1c213 0000000000000018 0000000200000001 0000000200000005 0000000100000006 00000003000000
    """,
    .appendAccepted: "2400000025010300 0100000002000000 ffffffff13000000 0000000044000000 0000000024000000 00000000",
    .appendRejected: """
    3400000026010300 0100000002000000 ffffffff13000000 0000000044000000 0000000022000000 0000000021000000
    0000000012000000 00000000
    """,
    .heartbeat: "2500000027010300 0100000002000000 ffffffff13000000 0000000044000000 0000000020000000 0000000000",
    .heartbeatResponse: """
    2400000028010300 0100000002000000 ffffffff13000000 0000000044000000 0000000000000100 00000000
    """,
    .installSnapshot: """
    6300000029010300 0100000002000000 ffffffff13000000 0000000044000000 0000000000010000 0000000001210000
    0000000000120000 0000000000010200 0000010000000200 0000010000000100 0000010000000700 0000000000000200
    0000d0d1ffffffff 000000
    """,
    .snapshotReceived: """
    2e0000002a010300 0100000002000000 ffffffff13000000 0000000044000000 0000000021000000 0000000000000201
    000000000000
    """,
    .timeoutNow: "240000002b010300 0100000002000000 ffffffff13000000 0000000021000000 0000000012000000 00000000",
    .readIndexRequest: "1c0000002c010300 0100000002000000 ffffffff13000000 0000000081000000 00000000",
    .readIndexResponse:
      "250000002d010300 0100000002000000 ffffffff13000000 0000000081000000 0000000001210000 0000000000",
    .relayAppend: """
    aa0000002e010300 0100000002000000 ffffffff01910000 0000000000920000 00ffffffff010000 0003000000220000
    0000000000000013 0000000000000044 0000000000000021 0000000000000012 0000000000000020 0000000000000003
    0000004b00000012 0000000000000000 0000000000000013 0000000000000003 00000001000000c0 c1c2130000000000
    0000180000000200 0000010000000200 0000050000000100 0000060000000300 0000
    """,
    .relayNotice: "210000002f010300 0100000002000000 ffffffff13000000 0000000091000000 0000000000030000 00",
    .carriedResponses: """
    3500000030010300 0100000002000000 ffffffff01000000 2503000000010000 0009000000130000 0000000000440000
    0000000000240000 0000000000
    """,
    .enlistment: """
    5600000031010300 0100000002000000 ffffffff91000000 0000000002004000 0001130000000000 0000240000000000
    0000200000000000 0000221100000000 0000020000000300 0000550000000000 000004000000ffff ffffffffffff
    """,
    .enlistmentAnswer: "2000000032010300 0100000002000000 ffffffff13000000 0000000001000000 2211000000000000",
    .feedRequest: """
    2f00000033010300 0100000002000000 ffffffffa1000000 0000000001210000 0000000000120000 0000000000001000
    00020103010000
    """,
    .feedEntries: """
    5200000034010300 0100000002000000 ffffffffa1000000 0000000013000000 0000000021000000 0000000012000000
    00000000ffffffff 010000ffffffff01 0000001300000013 0000000000000003 00000001000000c0 c1c2
    """,
    .feedSnapshot: """
    5300000035010300 0100000002000000 ffffffffa1000000 0000000000000000 0000000000210000 0000000000120000
    0000000000010200 0000010000000200 0000010000000100 0000010000000700 0000000000000100 0000d0
    """,
    .feedRefusal: "1500000036010300 0100000002000000 ffffffffa1000000 0000000000",
    .quorumReadRequest: "1400000037010300 0100000002000000 ffffffff81000000 00000000",
    .quorumReadResponse: """
    4600000038010300 0100000002000000 ffffffff81000000 0000000013000000 0000000024000000 0000000001010200
    0000010000000200 0000010000000100 0000010000000700 000000000000
    """,
    .leaseRequest: "2400000039010300 0100000002000000 ffffffff13000000 0000000091000000 0000000022110000 00000000",
    .leaseGrant: """
    340000003a010300 0100000002000000 ffffffff13000000 0000000091000000 0000000022110000 0000000055000000
    0000000021000000 00000000
    """,
    .leaseRelease: "240000003b010300 0100000002000000 ffffffff13000000 0000000091000000 0000000022110000 00000000",
    .leaseRecall: "140000003c010300 0100000002000000 ffffffff13000000 00000000",
    .invalidation: """
    2b0000003d010300 0100000002000000 ffffffff13000000 0000000021000000 0000000024000000 0000000000010000
    000201
    """,
    .invalidationAck: """
    240000003e010300 0100000002000000 ffffffff13000000 0000000091000000 0000000024000000 00000000
    """,
    .relayOffer: "0d0000003f010300 0100000002000000 ffffffff01",
    .feedCancel: "1400000040010300 0100000002000000 ffffffffa1000000 00000000",
    .feedKeepAlive: """
    2700000041010300 0100000002000000 ffffffffa1000000 0000000013000000 00000000ffffffff 010100ffffffff
    """,
    .delegateBusy: "1400000042010300 0100000002000000 ffffffff13000000 00000000",
    .leaderQuery: "0c00000043010300 0100000002000000 ffffffff",
    .leaderReply: "1800000044010300 0100000002000000 ffffffff13000000 0000000007000000",
    .transferProbe: "2400000045010300 0100000002000000 ffffffff13000000 0000000044000000 0000000002000000 07000000",
  ]
}
