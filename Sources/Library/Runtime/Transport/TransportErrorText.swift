import NIOCore
import NIOPosix
import Raft
import RaftSystem
import RaftWire

/// Readable messages for socket and TLS errors, whose own descriptions are written for programmers.
package enum TransportErrorText {
  package static func words(_ error: any Error) -> String {
    switch error {
    case let error as IOError: SystemError.reason(error.errnoCode)
    case let error as SystemError: SystemError.reason(error.code)
    case let error as NIOConnectionError: words(error)
    case let error as ChannelError: words(error)
    case let error as TLSFailure: error.words
    case is SocketAddressError, is SocketAddressError.UnknownHost: "cannot resolve the host name"
    case let error as TLSFilesError: error.description
    case let error as NodeStartError: error.description
    case let error as WireError: error.description
    default: "the connection failed"
    }
  }

  private static func words(_ error: NIOConnectionError) -> String {
    if let last = error.connectionErrors.last { return words(last.error) }
    return "cannot resolve \(error.host)"
  }

  private static func words(_ error: ChannelError) -> String {
    switch error {
    case .connectTimeout(let bound): "no connection within \(bound.nanoseconds / 1_000_000_000) s"
    case .writeHostUnreachable: "there is no route to the host"
    default: "the connection was closed"
    }
  }
}
