import Raft

/// A node's answer to an administrator.
package struct AdminReply: Hashable, Sendable {
  /// The number of the request answered.
  package var id: UInt64
  /// The answer.
  package var answer: AdminAnswer

  /// Makes an answer.
  package init(id: UInt64, answer: AdminAnswer) {
    self.id = id
    self.answer = answer
  }
}

/// What a node answers to an administrator.
package enum AdminAnswer: Hashable, Sendable {
  /// The order was carried out, or has begun to be.
  case done
  /// How the node stands.
  indirect case status(NodeStatus)
  /// The change stands at this place in the leader's log; it is in force once that is committed and applied.
  case proposed(LogPosition)
  /// The order was not carried out and left no trace.
  case refused(AdminRefusal)
  /// The next part of a copy of the state.
  case state(StatePart)
}

/// A part of a member's state of one moment, in the encoding of snapshots.
package struct StatePart: Hashable, Sendable {
  /// The last entry that the state reflects; the same for all parts.
  package var last: LogPosition
  /// How many bytes went before.
  package var offset: UInt64
  /// The bytes; none when those before were all.
  package var bytes: [UInt8]

  /// Makes a part.
  package init(last: LogPosition, offset: UInt64, bytes: [UInt8]) {
    self.last = last
    self.offset = offset
    self.bytes = bytes
  }
}

/// Why an order was not carried out.
package enum AdminRefusal: Error, Hashable, Sendable {
  /// The change of the configuration was not taken.
  case configuration(ConfigurationRefusal)
  /// Leadership was not transferred.
  case transfer(TransferRefusal)
  /// The node's role knows no such order.
  case notInRole(StartRole)
  /// The node has no such group.
  case noSuchGroup(GroupID)
  /// The node is doing it already, or too much else.
  case busy
  /// The node's settings do not allow the order, or what it says makes no sense; the text tells what.
  case notAllowed(String)
}

extension AdminRefusal: CustomStringConvertible {
  /// The value as a sentence: what is wrong, and what to do.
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
