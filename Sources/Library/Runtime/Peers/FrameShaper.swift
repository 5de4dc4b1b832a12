import NIOCore
import Raft
import RaftWire

/// Delays and drops a node's outgoing frames, so that a testbed can emulate a NIC and links. Confined to the node's loop.
package protocol FrameShaper: AnyObject {
  /// Accepts a frame for a peer, to be passed to ``PeerNetwork/enqueue(_:for:)`` when it is due.
  func shape(_ frame: ShapedFrame, to link: PeerLink)
  /// May delay the reply of length `bytes` that was just written for a client.
  func limitEgress(ofLast bytes: Int, to connection: FrameConnection, at now: Instant)
  /// How long a new reply would wait behind others; nil when none waits.
  var replyDelay: TimeSpan? { get }
  /// How long a new frame would wait for the emulated NIC. Without a client, it is the time for all that is queued.
  func backlog(toClient connection: FrameConnection?) -> TimeSpan
  func backlog(to peer: NodeID) -> TimeSpan
  /// The state of the emulated NIC; nil without one.
  func egressStatus(at now: Instant) -> EgressStatus?
  var nextDue: Instant { get }
  func sendDueFrames()
  /// Drops what is queued or in flight to a peer whose connection closed.
  func dropFrames(to link: PeerLink)
  /// The delay from a site to this node; nil without a model of the links.
  func delay(from locality: Locality) -> TimeSpan?
  func placesChanged(_ places: [NodeIntroduction])
  func apply(_ update: LinkUpdate, at now: Instant) -> AdminResponse
}

/// A frame on its way over an emulated link.
package struct ShapedFrame {
  package var bytes: ByteBuffer
  /// Whether it overtakes other frames that are queued for the connection.
  package var isUrgent = false
}

/// Makes the shaper that the configuration of a node asks for, if any.
package typealias ShaperFactory = @Sendable (NodeHost) throws(NodeStartError) -> (any FrameShaper)?
