import Raft

/// An administrator's request to a node, for the group that the frame names.
package struct AdminRequest: Hashable, Sendable {
  /// The request's ID within its connection; the reply echoes it.
  package var id: UInt64
  /// The command to execute.
  package var order: AdminOperation

  package init(id: UInt64, order: AdminOperation) {
    self.id = id
    self.order = order
  }
}

/// The control commands.
package enum AdminOperation: Hashable, Sendable {
  /// Requests the node's status; the reply is ``AdminResponse/status(_:)``.
  case status
  /// Proposes a configuration change to the leader; the reply is ``AdminResponse/proposed(_:)``.
  ///
  /// With `expecting` it is a compare-and-swap: a leader in another configuration replies ``AdminRejection/busy``.
  case change(ConfigurationChange, expecting: Configuration? = nil)
  /// Transfers leadership to a voter; the reply comes immediately, while the transfer is in progress.
  /// A leader that `isRetiring` is to lose its vote next.
  case transferLeadership(to: NodeID, isRetiring: Bool = false)
  /// Campaigns now, unless a leader is known.
  case campaign
  /// Takes a snapshot now.
  case takeSnapshot
  /// Replaces the node's addresses for these peers. This is how a running node learns of a new member or a new fleet
  /// node.
  case introduce([PeerAddress])
  /// Dismisses a node of the fleet: it retires, hands its work over and stops.
  case retire
  /// Passes an interruption notice to the node.
  case interrupt(InterruptionNotice)
  /// Sets the model of the link to a peer, which the node applies to all that it sends there; for testbeds.
  case setLink(LinkUpdate)
  /// Stops the node gracefully.
  case stop
  /// Copies a member's state, one part at a time; the reply is ``AdminResponse/state(_:)``. Offset zero freezes a state
  /// that reflects everything completed before. Further parts must be requested in order, over the same connection.
  case copyState(offset: UInt64)
  /// From a leader to a peer, without a reply: the configuration that is in force at this index does not include the receiver.
  case notMember(asOf: LogIndex)
  /// Sets a member's priority as leader until it restarts. Only for a node whose status has a priority.
  case setPriority(UInt8)
}

/// A node and how to reach it.
package struct PeerAddress: Hashable, Sendable {
  /// The node's identity.
  package var node: NodeIntroduction
  /// The host's name or address.
  package var host: String
  /// The TCP port for peers.
  package var port: UInt16

  package init(node: NodeIntroduction, host: String, port: UInt16) {
    self.node = node
    self.host = host
    self.port = port
  }
}

/// A notice that a machine will be interrupted.
package struct InterruptionNotice: Hashable, Sendable {
  /// What the provider will do to the machine.
  package var action: Action
  /// The time until the interruption.
  package var timeLeft: TimeSpan

  /// The kind of interruption.
  package enum Action: UInt8, Hashable, Sendable, CaseIterable {
    /// It is terminated, and its disk is deleted.
    case terminate = 1
    /// It is stopped and may come back with its disk.
    case stop = 2
    /// It is suspended to its disk and may come back as it was.
    case hibernate = 3
  }

  package init(action: Action, timeLeft: TimeSpan) {
    self.action = action
    self.timeLeft = timeLeft
  }
}
