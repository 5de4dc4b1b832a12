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

  /// The type of a message, named as in `wire.csv`.
  package enum Kind: String, Sendable {
    case request, reply, heartbeat, enlistment
    case preVoteRequest = "pre-vote-request"
    case preVoteResponse = "pre-vote-response"
    case voteRequest = "vote-request"
    case voteResponse = "vote-response"
    case appendEntries = "append-entries"
    case appendAccepted = "append-accepted"
    case appendRejected = "append-rejected"
    case heartbeatResponse = "heartbeat-response"
    case installSnapshot = "install-snapshot"
    case snapshotReceived = "snapshot-received"
    case timeoutNow = "timeout-now"
    case readIndexRequest = "read-index-request"
    case readIndexResponse = "read-index-response"
    case invalidation
    case invalidationAck = "invalidation-ack"
    case leaseRequest = "lease-request"
    case leaseGrant = "lease-grant"
    case leaseRecall = "lease-recall"
    case leaseRelease = "lease-release"
    case relayAppend = "relay-append"
    case relayNotice = "relay-notice"
    case carriedResponses = "carried-responses"
    case enlistmentAnswer = "enlistment-answer"
    case feedRequest = "feed-request"
    case feedEntries = "feed-entries"
    case feedSnapshot = "feed-snapshot"
    case feedRefusal = "feed-refusal"
    case quorumReadRequest = "quorum-read-request"
    case quorumReadResponse = "quorum-read-response"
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

  package var kind: Kind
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

  /// Copies the fields by which a message is matched with its cause.
  mutating func describe(_ message: Message) {
    switch message {
    case .preVoteRequest(let body): (kind, term) = (.preVoteRequest, body.term)
    case .preVoteResponse(let body): (kind, term) = (.preVoteResponse, body.term)
    case .voteRequest(let body): (kind, term) = (.voteRequest, body.term)
    case .voteResponse(let body): (kind, term) = (.voteResponse, body.term)
    case .appendEntries(let body):
      (kind, term, round) = (.appendEntries, body.term, body.round.rawValue)
      (previous, index) = (body.previous.index, body.lastIndex)
    case .relayAppend(let body):
      describe(.appendEntries(body.append))
      kind = .relayAppend
    case .appendAccepted(let body):
      (kind, term, round, index) = (.appendAccepted, body.term, body.round.rawValue, body.match)
    case .appendRejected(let body): (kind, term, round) = (.appendRejected, body.term, body.round.rawValue)
    case .heartbeat(let body): (kind, term, round) = (.heartbeat, body.term, body.round.rawValue)
    case .heartbeatResponse(let body): (kind, term, round) = (.heartbeatResponse, body.term, body.round.rawValue)
    case .readIndexRequest(let body):
      switch body.lease {
      case nil: (kind, round) = (.readIndexRequest, body.id.rawValue)
      case .request: kind = .leaseRequest
      case .ack: kind = .invalidationAck
      case .release: kind = .leaseRelease
      }
    case .readIndexResponse(let body):
      switch body.lease {
      case nil: (kind, round, index) = (.readIndexResponse, body.id.rawValue, body.index)
      case .grant: kind = .leaseGrant
      case .invalidation: kind = .invalidation
      case .recall: kind = .leaseRecall
      }
    case .quorumReadRequest(let body): (kind, round) = (.quorumReadRequest, body.id.rawValue)
    case .quorumReadResponse(let body): (kind, round) = (.quorumReadResponse, body.id.rawValue)
    case .installSnapshot: kind = .installSnapshot
    case .snapshotReceived: kind = .snapshotReceived
    case .timeoutNow: kind = .timeoutNow
    case .relayNotice: kind = .relayNotice
    case .carriedResponses: kind = .carriedResponses
    case .enlistment: kind = .enlistment
    case .enlistmentAnswer: kind = .enlistmentAnswer
    case .feedRequest: kind = .feedRequest
    case .feedEntries: kind = .feedEntries
    case .feedSnapshot: kind = .feedSnapshot
    case .feedRefusal: kind = .feedRefusal
    }
  }

  mutating func describe(_ reply: ClientReply) {
    (kind, client, sequence) = (.reply, reply.client, reply.sequence)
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
