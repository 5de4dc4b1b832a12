import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel

/// A message in a ``SimulationTrace``, with the time of each stage that it reached.
package struct TracedMessage: Sendable {
  /// A sender or receiver.
  package enum Party: Hashable, Sendable {
    case node(NodeID)
    case clients(SiteID)
  }

  /// The result in a reply.
  package enum Answer: String, Sendable {
    case done, redirect, unknown, busy, overloaded, moved
    case sessionExpired = "session expired"
  }

  /// Why a message was not delivered.
  package enum Loss: Sendable {
    case receiverDown, partition, link, inboxFull
  }

  package var kind: FrameKind
  package var from: Party
  package var to: Party
  package var group: GroupID
  package var bytes: Int

  package var term: Term?
  /// The round that it starts or echoes, or the ID of a ReadIndex request.
  package var round: UInt64?
  /// The entries that it carries are those after `previous` up to `index`. Also an ack's match index, and a read index.
  package var previous: LogIndex?
  package var index: LogIndex?
  /// Of requests and replies.
  package var client: ClientID?
  package var sequence = SequenceNumber(0)
  package var isRead = false
  package var answer: Answer?
  /// The reply to a request.
  package var reply: Int?

  /// The turn that sent it; nil for a request.
  package var sentIn: Int?
  package var sent: Instant
  /// When the sender's CPU was done with it, and when it began and finished leaving the NIC.
  package var ready: Instant
  package var leaving: Instant?
  package var left: Instant?
  /// The machine whose NIC sends it; nil for a request.
  package var host: NodeID?
  package var link: TrafficLog.Link?
  /// The configured one-way delay of its link at that time.
  package var propagation = TimeSpan.zero
  /// The link's queueing delay plus this message's transmission time.
  package var linkTime = TimeSpan.zero
  /// Whether it waited in a TCP connection or for the link.
  package var wasQueued = false
  package var arrived: Instant?
  package var loss: Loss?

  /// The turn that received it.
  package var receivedIn: Int?
  /// The receiver's log right before and after it.
  package var before = SimulationTrace.LogState()
  package var after = SimulationTrace.LogState()
  /// Whether it made the receiver confirm a read or send a message.
  package var hadEffect = false

  /// The type of the message, named as in `wire.csv` unless it is from or for a client.
  package var name: String { kind == .clientRequest ? "request" : kind == .clientReply ? "reply" : kind.word }

  /// Copies the fields by which a message is matched with its cause.
  mutating func describe(_ message: Message) {
    switch message {
    case .preVoteRequest(let body): term = body.term
    case .preVoteResponse(let body): term = body.term
    case .voteRequest(let body): term = body.term
    case .voteResponse(let body): term = body.term
    case .appendEntries(let body):
      (term, round) = (body.term, body.round.rawValue)
      (previous, index) = (body.previous.index, body.lastIndex)
    case .relayAppend(let body): describe(.appendEntries(body.append))
    case .appendAccepted(let body): (term, round, index) = (body.term, body.round.rawValue, body.match)
    case .appendRejected(let body): (term, round) = (body.term, body.round.rawValue)
    case .heartbeat(let body): (term, round) = (body.term, body.round.rawValue)
    case .heartbeatResponse(let body): (term, round) = (body.term, body.round.rawValue)
    case .readIndexRequest(let body): round = body.id.rawValue
    case .readIndexResponse(let body): (round, index) = (body.id.rawValue, body.index)
    case .quorumReadRequest(let body): round = body.id.rawValue
    case .quorumReadResponse(let body): round = body.id.rawValue
    default: break
    }
    kind = message.kind
  }

  mutating func describe(_ reply: ClientReply) {
    (kind, client, sequence) = (.clientReply, reply.client, reply.sequence)
    answer =
      switch reply.outcome {
      case .done: .done
      case .redirect: .redirect
      case .unknown: .unknown
      case .busy, .sharded: .busy
      case .overloaded: .overloaded
      case .moved: .moved
      case .sessionExpired: .sessionExpired
      }
  }
}
