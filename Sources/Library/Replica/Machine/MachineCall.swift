/// What a client asks of the state machine that a store hosts.
package enum MachineCall: Hashable, Sendable {
  /// Applies a command.
  case submit([UInt8])
  /// Answers a question, which changes nothing.
  case ask([UInt8])

  /// The command or the question.
  package var bytes: [UInt8] {
    switch self {
    case .submit(let bytes), .ask(let bytes): bytes
    }
  }

  /// The byte that stands for a kind of call, in commands and on the wire.
  package var tag: UInt8 {
    switch self {
    case .submit: 1
    case .ask: 2
    }
  }

  /// The call that a byte stands for; nil for a byte that stands for none.
  package init?(tag: UInt8, _ bytes: [UInt8]) {
    switch tag {
    case 1: self = .submit(bytes)
    case 2: self = .ask(bytes)
    default: return nil
    }
  }
}
