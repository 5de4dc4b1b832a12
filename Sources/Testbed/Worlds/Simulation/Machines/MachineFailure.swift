import Raft
import RaftKeyValue
import RaftStorage

/// Why a machine failed permanently.
package enum MachineFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// A durable write failed, so the disk's contents are unknown.
  case durableWriteFailed
  /// The disk could not be read at the start.
  case diskUnreadable
  /// The disk's contents are corrupted, or belong to another node.
  case storage(StorageOpenError)
  /// The disk's contents are inconsistent.
  case server(ServerStartError)
  /// The node stopped itself.
  case node(NodeFault)

  /// Whether nothing can be recovered from the disk.
  package var losesDisk: Bool {
    switch self {
    case .diskUnreadable, .storage, .server: true
    case .durableWriteFailed, .node: false
    }
  }

  /// Whether the failure is not explained by a detectable disk fault, and so indicates a protocol violation.
  package var breaksPromise: Bool {
    switch self {
    case .server, .node: true
    case .durableWriteFailed, .diskUnreadable, .storage: false
    }
  }

  /// Whether recovery detected and reported a corrupted file.
  package var isRefusedDamage: Bool {
    if case .storage(.fileDamaged) = self { true } else { false }
  }

  init(_ fault: NodeFault) {
    if case .durableWriteFailed = fault { self = .durableWriteFailed } else { self = .node(fault) }
  }

  package var description: String {
    switch self {
    case .durableWriteFailed: "a durable write failed"
    case .diskUnreadable: "the disk is unreadable"
    case .storage(let refusal): "\(refusal)"
    case .server(let refusal): "it does not start: \(refusal)"
    case .node(let fault): "it stopped: \(fault)"
    }
  }
}
