import Raft
import RaftWire

/// Wire sizes of messages in bytes: a model of a binary encoding, used to account for bandwidth and CPU.
///
/// A frame is 24 bytes (length, checksum, group, sender, receiver, kind) and eight bytes for each number. TCP and IP
/// headers are not counted.
package enum MessageSizes {
  /// The bytes of a frame around a message.
  package static let frame = 24

  // Hosts pass the whole envelope, because passing one of its fields to a function would copy that field first.

  /// The size of the message in an envelope.
  package static func bytes(_ envelope: Envelope) -> Int { bytes(envelope.message) }

  /// The size of a server's reply.
  package static func bytes(_ addressed: RoutedReply<Store>) -> Int { bytes(addressed.reply) }

  /// The bytes of a message between members.
  package static func bytes(_ message: Message) -> Int {
    switch message {
    case .heartbeat, .appendAccepted: return frame + 24
    case .heartbeatResponse, .preVoteResponse, .voteResponse: return frame + 16
    case .appendEntries(let message):
      return frame + 44 + bytes(of: message.entries)
    case .appendRejected: return frame + 40
    case .preVoteRequest, .voteRequest, .timeoutNow: return frame + 32
    case .installSnapshot(let message): return frame + 96 + message.bytes.count
    case .snapshotReceived: return frame + 32
    case .readIndexRequest: return frame + 16
    case .readIndexResponse, .relayOffer, .enlistmentAnswer: return frame + 24
    case .leaseRequest, .leaseRelease, .invalidationAck: return frame + 33
    case .leaseGrant: return frame + 57
    case .leaseRecall: return frame + 25
    case .invalidation(let message): return frame + 43 + 2 * message.footprint.keys.count
    case .relayAppend(let message):
      return frame + 64 + 16 * message.targets.count + bytes(of: message.append.entries)
    case .relayNotice: return frame + 32
    case .carriedResponses(let message):
      return message.envelopes.reduce(frame) { $0 + 16 + bytes($1.message) - frame }
    case .enlistment(let message):
      return frame + (message.feed == nil ? 24 : 48) + 8 + 12 * message.survey.paths.count
    case .feedRequest, .feedCancel: return frame + 36
    case .feedEntries(let message): return frame + 44 + bytes(of: message.entries)
    case .feedSnapshot(let message): return frame + 96 + message.bytes.count
    case .feedRefusal: return frame + 12
    case .quorumReadResponse(let message):
      return frame + 24 + 8 * (message.configuration?.members.count ?? 0)
    default: return frame + message.fieldsSize + bytes(of: message.entries ?? [])
    }
  }

  private static func bytes(of entries: [Entry]) -> Int {
    var bytes = 0
    for entry in entries { bytes += entry.cost }
    return bytes
  }

  /// The bytes of a client's request.
  package static func bytes(_ request: ClientRequest) -> Int {
    let operation =
      switch request.operation {
      case .get(let key), .delete(let key), .increment(let key, _), .length(let key): key.count + 8
      case .put(let key, let value), .append(let key, let value), .exchange(let key, let value, _):
        key.count + value.count
      case .compareAndSwap(let key, let expected, let new): key.count + (expected?.count ?? 0) + new.count
      case .getMany(let keys), .countPresent(let keys), .deleteMany(let keys):
        keys.elements.reduce(8) { $0 + 4 + $1.count }
      case .putMany(let pairs): pairs.elements.reduce(8) { $0 + 8 + $1.key.count + $1.value.count }
      case .transaction(let transaction): transaction.encodedSize
      case .machine(let call): call.bytes.count
      }
    return frame + 24 + operation
  }

  /// The size of a key mover's request in bytes.
  package static func bytes(_ request: ShardRequest) -> Int {
    switch request.order {
    case .commit(let command): frame + 16 + command.estimatedSize
    case .collect: frame + 32
    }
  }

  /// The bytes of a reply to a client.
  package static func bytes(_ reply: ClientReply) -> Int {
    switch reply.outcome {
    case .done(.value(.some(let value))): frame + 24 + value.count
    case .done(.exchanged(_, .some(let old))): frame + 24 + old.count
    case .done(.values(let values)): values.reduce(frame + 24) { $0 + 4 + ($1?.count ?? 0) }
    case .done(.reply(let reply)): frame + 24 + reply.bytes.count
    case .done(.machine(let bytes)): frame + 24 + bytes.count
    case .moved(let router): frame + 32 + 2 * router.groups.count
    case .sharded(.part(let part)): frame + 24 + part.estimatedSize
    default: frame + 32
    }
  }
}
