import NIOCore
import Raft
import RaftNodeConfig
import RaftWire

/// The way to one other node: at most one connection in use, whichever side opened it, and what is to go over it.
///
/// A link without a connection loses what is sent, as a network does; the core repeats what matters. Who has an address
/// opens a connection when there is something to say, again and again after growing, random pauses. When both sides
/// opened one at the same time, both use the one that the node with the lower number opened. Confined to the host's loop.
package final class PeerLink: @unchecked Sendable {
  /// The node at the other end.
  package let node: NodeID
  /// Where to reach it; nil for a node that is known only because it called.
  var address: NetworkAddress?
  /// Where the node or others say that it is, when that is not `address`: both are tried in turns.
  private(set) var elsewhere: NetworkAddress?
  private var isTryingElsewhere = false
  /// Whether `address` is where the node was reached last, and has not been tried since.
  private var isProven = false
  /// Where its clients are served, for redirects.
  package var clients: NetworkAddress?
  /// What the node said of itself.
  var introduction: NodeIntroduction?
  /// The version of the protocol that the node spoke last; nil when it has not been heard of.
  var version: ProtocolVersion?
  /// The newest process of a member that was spoken with; nil for others, and for members of earlier versions.
  var run: MemberRun?
  /// Another process that says it is the node, while the connection in use is asked whether its process is alive.
  var rival: Rival?
  /// The connection in use.
  private(set) var connection: FrameConnection?
  /// Whether a connection is being opened.
  var isDialling = false
  /// No connection is opened before this.
  var pause = Backoff()
  /// What waits for the connection.
  var sendQueue: SendQueue
  /// Whether `sendQueue` are to be looked at at the end of the turn.
  var isTouched = false
  /// Whether the connection is being handed frames.
  var isFlushing = false
  /// What went over the link.
  package var counters = LinkMetrics()

  init(_ node: NodeID, allocator: ByteBufferAllocator) {
    self.node = node
    sendQueue = SendQueue(allocator: allocator)
  }

  /// Whether the node knows timed operations.
  var knowsTimedOperations: Bool { version.map { $0 >= .transactions } ?? false }

  /// How many bytes wait for the connection.
  package var queuedBytes: Int { sendQueue.waiting }

  /// Whether frames can be sent now.
  var isUp: Bool { connection != nil }

  /// Takes note of where a node says that this one is, which may be hearsay or have no route from here: what is known
  /// stays, and is tried, too. Whether nothing was known before.
  func learn(_ said: NetworkAddress, fromItself isOwnWord: Bool) -> Bool {
    guard address != nil else {
      address = said
      return true
    }
    // What a connected node said of itself is not overruled by what others say of it.
    if said != address, isOwnWord || !isUp { elsewhere = said }
    return false
  }

  /// Takes note of where an administrator says that the node is; whether that is news. Where a connected node is need not
  /// be said.
  func move(to ordered: NetworkAddress) -> Bool {
    guard !isUp || address == nil, address != ordered else { return false }
    (address, elsewhere, isProven) = (ordered, nil, false)
    return true
  }

  /// Where to try to reach the node now: first where it was reached last.
  func nextAddress() -> NetworkAddress? {
    isTryingElsewhere = elsewhere != nil && !isTryingElsewhere && !isProven
    isProven = false
    return isTryingElsewhere ? elsewhere : address
  }

  /// The node was reached where it was tried last; whether that is news.
  func wasReached() -> Bool {
    isProven = true
    guard isTryingElsewhere, let elsewhere else { return false }
    (address, self.elsewhere) = (elsewhere, address)
    isTryingElsewhere = false
    return true
  }

  /// Takes a connection that was greeted into use; answers the one that is to be closed, if there is one.
  func attach(_ new: FrameConnection, own: NodeID) -> FrameConnection? {
    guard let old = connection else {
      connection = new
      return nil
    }
    // A second connection that the same side opened replaces the first: the opener has given that up.
    let favoured = min(own, node)
    let oldIsFavoured = (old.wasOpenedHere ? own : node) == favoured
    let newIsFavoured = (new.wasOpenedHere ? own : node) == favoured
    if oldIsFavoured && !newIsFavoured { return new }
    connection = new
    return old
  }

  /// Forgets a connection that ended, and what waited for it.
  func detach(_ ended: FrameConnection) {
    guard connection === ended else { return }
    connection = nil
    sendQueue.removeAll()
  }
}

extension PeerLink {
  /// A process that greets as a node of which another process is connected.
  struct Rival {
    /// The connection that waits for an answer.
    var connection: FrameConnection
    /// What it said.
    var hello: Hello
    /// When the connected process was asked whether it is alive.
    var asked: Instant
  }
}

