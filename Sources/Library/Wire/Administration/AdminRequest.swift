import Raft

/// What an administrator asks of a node; it concerns the group that the frame names.
package struct AdminRequest: Hashable, Sendable {
  /// Numbers the requests of a connection; the answer repeats it.
  package var id: UInt64
  /// What is asked.
  package var order: AdminOrder

  /// Makes a request.
  package init(id: UInt64, order: AdminOrder) {
    self.id = id
    self.order = order
  }
}

/// What an administrator can ask.
package enum AdminOrder: Hashable, Sendable {
  /// Tells how the node stands: answered with ``AdminAnswer/status(_:)``.
  case status
  /// Proposes a change of the configuration to the leader: answered with ``AdminAnswer/proposed(_:)``.
  case change(ConfigurationChange)
  /// Hands leadership to a voter; answered at once, while the transfer is under way.
  case transferLeadership(to: NodeID)
  /// Campaigns now, unless a leader is known.
  case campaign
  /// Takes a snapshot now.
  case takeSnapshot
  /// Tells the node how to reach others, and replaces what it knew of those: the way in which a new member, or a hired
  /// node of the fleet, becomes known to a running one.
  case introduce([PeerAddress])
  /// Dismisses a node of the fleet: it retires, hands its work over and stops.
  case retire
  /// Tells the node that its machine is about to be taken away.
  case interrupt(InterruptionNotice)
  /// Sets the model of the link to a peer, which the node applies to all that it sends there; for testbeds.
  case setLink(LinkUpdate)
  /// Stops the node in good order.
  case stop
  /// Copies the state of a member, a part at a time: answered with ``AdminAnswer/state(_:)``. At offset zero the state is
  /// fixed, and reflects everything that ended before; further parts follow on the last one, over the same connection.
  case copyState(offset: UInt64)
}

/// A node and how to reach it.
package struct PeerAddress: Hashable, Sendable {
  /// Who it is.
  package var node: NodeIntroduction
  /// The host's name or address.
  package var host: String
  /// The TCP port for peers.
  package var port: UInt16

  /// Makes an address.
  package init(node: NodeIntroduction, host: String, port: UInt16) {
    self.node = node
    self.host = host
    self.port = port
  }
}

/// The warning before a machine is taken away.
package struct InterruptionNotice: Hashable, Sendable {
  /// What becomes of the machine.
  package var action: Action
  /// How long the machine still has.
  package var timeLeft: TimeSpan

  /// What becomes of a machine.
  package enum Action: UInt8, Hashable, Sendable, CaseIterable {
    /// It ends for good, and its disk with it.
    case terminate = 1
    /// It is stopped and may come back with its disk.
    case stop = 2
    /// It is suspended to its disk and may come back as it was.
    case hibernate = 3
  }

  /// Makes a notice.
  package init(action: Action, timeLeft: TimeSpan) {
    self.action = action
    self.timeLeft = timeLeft
  }
}
