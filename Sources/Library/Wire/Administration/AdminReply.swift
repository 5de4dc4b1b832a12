import Raft

/// A node's reply to an administrator.
package struct AdminReply: Hashable, Sendable {
  /// The ID of the request.
  package var id: UInt64
  package var answer: AdminResponse

  package init(id: UInt64, answer: AdminResponse) {
    self.id = id
    self.answer = answer
  }
}

/// The content of an ``AdminReply``.
package enum AdminResponse: Hashable, Sendable {
  /// The command was executed, or has started.
  case done
  /// The node's status.
  indirect case status(NodeStatus)
  /// The change is at this position in the leader's log; it takes effect once that is committed and applied.
  case proposed(LogPosition)
  /// The command was rejected and had no effect.
  case refused(AdminRejection)
  /// The next part of a copy of the state.
  case state(StatePart)
}

/// A part of a point-in-time copy of a member's state, in the snapshot encoding.
package struct StatePart: Hashable, Sendable {
  /// The last entry that the state reflects; the same for all parts.
  package var last: LogPosition
  /// The offset of this part in bytes.
  package var offset: UInt64
  /// The bytes; empty after the last part.
  package var bytes: [UInt8]

  package init(last: LogPosition, offset: UInt64, bytes: [UInt8]) {
    self.last = last
    self.offset = offset
    self.bytes = bytes
  }
}

/// Why a control command was rejected.
package enum AdminRejection: Error, Hashable, Sendable {
  /// The configuration change was rejected.
  case configuration(ConfigurationRefusal)
  /// Leadership was not transferred.
  case transfer(TransferRefusal)
  /// The node's role does not support the command.
  case notInRole(StartRole)
  /// The node has no such group.
  case noSuchGroup(GroupID)
  /// The command is already in progress, another change came first, or the node is overloaded.
  case busy
  /// The command is invalid, or the node's settings do not allow it; the text says why.
  case notAllowed(String)
}

extension AdminRejection: CustomStringConvertible {
  /// A readable message: what is wrong, and what to do.
  package var description: String {
    switch self {
    case .configuration(let refusal): refusal.description
    case .transfer(let refusal): refusal.description
    case .notInRole(let role): "nodes with the role \(role) do not support this command: choose another node"
    case .noSuchGroup(let group): "the node has no group \(group.rawValue): ask a node that has it"
    case .busy: "the node is busy: retry in a moment"
    case .notAllowed(let why): why
    }
  }
}
