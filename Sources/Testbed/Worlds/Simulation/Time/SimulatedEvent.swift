import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWire

/// An event in the simulation's event queue.
enum SimulatedEvent: Sendable {
  case deliver(Envelope, bytes: UInt32, incarnation: UInt32)
  case request(ClientRequest, to: NodeID, from: UInt32, bytes: UInt32, incarnation: UInt32)
  case reply(ClientReply, from: NodeID, to: UInt32)
  indirect case order(ShardRequest, to: NodeID, bytes: UInt32, incarnation: UInt32)
  indirect case answer(ClientReply, from: NodeID)
  case mover(RoutingVersion)
  case depart(Int, incarnation: UInt32)
  case tcp(TCPNetwork.Timer)
  case cpu(Int, incarnation: UInt32)
  case timer(Int, incarnation: UInt32)
  case disk(Int, incarnation: UInt32)
  case clients(Int)

  /// A message that reaches a machine and waits for its CPU.
  struct Arrival {
    enum Sender {
      case node(NodeID)
      case clients(Int)
      case mover
    }

    var sender: Sender
    var receiver: NodeID
    var bytes: UInt32
    /// The receiver's incarnation when it was sent.
    var incarnation: UInt32
  }

  /// What the traces tell apart in the bytes that a machine sends.
  enum Content: Sendable {
    case reply, snapshot, other
  }

  @inline(__always)
  var content: Content {
    switch self {
    case .reply: .reply
    case .deliver(let envelope, _, _):
      switch envelope.message {
      case .installSnapshot, .feedSnapshot: .snapshot
      default: .other
      }
    default: .other
    }
  }

  /// For a reply, the index of the receiving site's clients, and the client.
  @inline(__always)
  var answered: (site: Int, client: ClientID)? {
    if case .reply(let reply, _, let to) = self { (Int(to), reply.client) } else { nil }
  }

  /// Describes the event's message without copying it; nil for events that need no CPU.
  @inline(__always)
  var arrival: Arrival? {
    switch self {
    case .deliver(let envelope, let bytes, let incarnation):
      Arrival(sender: .node(envelope.sender), receiver: envelope.receiver, bytes: bytes, incarnation: incarnation)
    case .request(_, let to, let from, let bytes, let incarnation):
      Arrival(sender: .clients(Int(from)), receiver: to, bytes: bytes, incarnation: incarnation)
    case .order(_, let to, let bytes, let incarnation):
      Arrival(sender: .mover, receiver: to, bytes: bytes, incarnation: incarnation)
    case .reply, .answer, .mover, .depart, .tcp, .cpu, .timer, .disk, .clients: nil
    }
  }

  /// Whether it overtakes messages that wait for a NIC or a congestion window.
  var isUrgent: Bool {
    if case .deliver(let envelope, _, _) = self { envelope.message.isUrgent } else { false }
  }

  /// How many messages it stands for, given the bytes of all of them.
  func count(given bytes: Int) -> Int {
    switch self {
    case .request(let request, _, _, _, _): return bytes / FrameEncoder.size(ofRequest: request)
    case .reply(let reply, _, _): return bytes / FrameEncoder.size(of: reply)
    case .deliver(let envelope, _, _): return MessageModel.count(of: envelope, given: bytes)
    default: return 1
    }
  }
}

extension MachineCounters {
  /// Counts the bytes of a message from one site to another, or takes them back if they are negative.
  @inline(__always)
  mutating func countSent(_ bytes: Int, of content: SimulatedEvent.Content, from source: SiteID, to site: SiteID) {
    bytesOut += bytes
    guard source != site else { return localBytesOut += bytes }
    wanBytesOut += bytes
    switch content {
    case .reply: wanReplyBytes.add(bytes, for: site)
    case .snapshot: wanSnapshotBytes += bytes
    case .other: break
    }
  }
}
