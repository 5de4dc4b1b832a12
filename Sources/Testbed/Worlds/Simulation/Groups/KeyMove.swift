import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// A migration of keys between groups, and the mover that performs it.
struct KeyMove: Sendable {
  var mover: KeyMover
  let change: GroupChange.Change
  let began: Instant
  /// The mover's network endpoint.
  let endpoint: EndpointID
  /// When the mover's current timer event is due; any others are stale.
  var armed = Instant.distantFuture
}
