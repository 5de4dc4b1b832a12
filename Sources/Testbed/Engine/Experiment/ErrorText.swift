import Foundation
import RaftBase

/// Error messages for users. The description of a Foundation error names neither the file nor the cause.
package enum ErrorText {
  /// The path, if the error has one, and the cause.
  package static func message(_ error: any Error) -> String {
    switch error {
    case is CancellationError: "interrupted"
    case let error as CocoaError:
      ((error.userInfo[NSFilePathErrorKey] as? String).map { "\($0): " } ?? "") + reason(error)
    default: reason(error)
    }
  }

  /// The cause alone.
  package static func reason(_ error: any Error) -> String {
    switch error {
    case let error as CocoaError:
      (error.userInfo[NSUnderlyingErrorKey] as? POSIXError).map(reason) ?? error.localizedDescription
    case let error as POSIXError: SystemError.reason(error.code.rawValue)
    default: "\(error)"
    }
  }
}
