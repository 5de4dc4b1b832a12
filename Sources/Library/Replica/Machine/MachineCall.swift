/// A client's call to the hosted state machine.
package enum MachineCall: Hashable, Sendable {
  /// Applies a command.
  case submit([UInt8])
  /// Runs a read-only query.
  case ask([UInt8])

  /// The command or the query.
  package var bytes: [UInt8] {
    switch self {
    case .submit(let bytes), .ask(let bytes): bytes
    }
  }

  /// The tag byte for the kind of call, in commands and on the wire.
  package var tag: UInt8 {
    switch self {
    case .submit: 1
    case .ask: 2
    }
  }

  /// The call for a tag byte; nil for an unknown tag.
  package init?(tag: UInt8, _ bytes: [UInt8]) {
    switch tag {
    case 1: self = .submit(bytes)
    case 2: self = .ask(bytes)
    default: return nil
    }
  }
}
