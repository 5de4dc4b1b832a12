import NIOCore
import Raft
import RaftNodeConfig
import RaftWire

/// The link to one peer: at most one active connection, opened by either side, and its send queue.
///
/// A link without a connection drops frames, as a network does; the core retransmits what matters. A side that knows
/// the peer's address dials when it has something to send, with exponential backoff. If both sides dial simultaneously,
/// both keep the connection opened by the lower node ID. Confined to the host's event loop.
package final class PeerLink: @unchecked Sendable {
  /// The node at the other end.
  package let node: NodeID
  /// The peer's address; nil if the peer is known only from an incoming connection.
  var address: NetworkAddress?
  /// An address that the peer or others announced, if it differs from `address`. Dialling alternates between the two.
  private(set) var elsewhere: NetworkAddress?
  private var isTryingElsewhere = false
  /// Whether the node was last reached at `address`, which has not been dialled since.
  private var isProven = false
  /// The peer's client address, for redirects.
  package var clients: NetworkAddress?
  /// The identity from the peer's handshake.
  var introduction: NodeIntroduction?
  /// Whether a handshake with the peer has ever succeeded.
  var hasConnected = false
  /// A second process that claims to be this node, while the active connection is probed for liveness.
  var rival: Rival?
  /// The connection in use.
  private(set) var connection: FrameConnection?
  /// Whether a connection is being opened.
  var isDialling = false
  /// The reconnect backoff; no connection is opened until it has elapsed.
  var pause = Backoff()
  /// The frames that wait for the connection.
  var sendQueue: SendQueue
  /// Whether `sendQueue` must be flushed at the end of the turn.
  var isTouched = false
  /// Whether frames are being written to the connection.
  var isFlushing = false
  /// The link's traffic counters.
  package var counters = LinkMetrics()

  init(_ node: NodeID, allocator: ByteBufferAllocator) {
    self.node = node
    sendQueue = SendQueue(allocator: allocator)
  }

  /// How many bytes wait for the connection.
  package var queuedBytes: Int { sendQueue.waiting }

  /// Whether frames can be sent now.
  var isUp: Bool { connection != nil }

  /// Records an address that another node announced. It may be stale or unreachable from here, so the known address is
  /// kept and tried too. Returns whether no address was known before.
  func learn(_ said: NetworkAddress, fromItself isOwnWord: Bool) -> Bool {
    guard address != nil else {
      address = said
      return true
    }
    // A connected node's own announcement overrides those of others.
    if said != address, isOwnWord || !isUp { elsewhere = said }
    return false
  }

  /// Records an address from an administrator, and returns whether it is new. A connected node needs none.
  func move(to ordered: NetworkAddress) -> Bool {
    guard !isUp || address == nil, address != ordered else { return false }
    (address, elsewhere, isProven) = (ordered, nil, false)
    return true
  }

  /// The address to dial next, starting with the last one that worked.
  func nextAddress() -> NetworkAddress? {
    isTryingElsewhere = elsewhere != nil && !isTryingElsewhere && !isProven
    isProven = false
    return isTryingElsewhere ? elsewhere : address
  }

  /// Records that the last dialled address worked, and returns whether that is new.
  func wasReached() -> Bool {
    isProven = true
    guard isTryingElsewhere, let elsewhere else { return false }
    (address, self.elsewhere) = (elsewhere, address)
    isTryingElsewhere = false
    return true
  }

  /// Activates a connection after its handshake, and returns the connection to close, if any.
  func attach(_ new: FrameConnection, own: NodeID) -> FrameConnection? {
    guard let old = connection else {
      connection = new
      return nil
    }
    // A second connection opened by the same side replaces the first, which that side has abandoned.
    let favoured = min(own, node)
    let oldIsFavoured = (old.wasOpenedHere ? own : node) == favoured
    let newIsFavoured = (new.wasOpenedHere ? own : node) == favoured
    if oldIsFavoured && !newIsFavoured { return new }
    connection = new
    return old
  }

  /// Removes a closed connection and drops its queued frames.
  func detach(_ ended: FrameConnection) {
    guard connection === ended else { return }
    connection = nil
    sendQueue.removeAll()
  }
}

extension PeerLink {
  /// A process whose handshake claims the ID of a node that already has another process connected.
  struct Rival {
    /// The connection that waits for its handshake reply.
    var connection: FrameConnection
    /// Its handshake.
    var hello: Hello
    /// When the connected process was pinged.
    var asked: Instant
  }
}
