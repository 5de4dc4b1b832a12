import RaftBase
import RaftTraces

/// An error in recording or reading a packet capture.
package enum CaptureError: FileFailure, Hashable, Sendable {
  /// A file operation failed; `code` is the `errno`.
  case system(operation: String, path: String, code: Int32)
  /// libpcap failed to capture, with its error message.
  case refused(String)
  /// A file is not a readable capture, or is corrupt at this offset.
  case malformed(file: String, offset: UInt64, found: String, expected: String)
  /// The run directory has no capture.
  case noCapture(directory: String)
  /// The traces of the run cannot be read or written.
  case traces(TraceError)
  /// A recorded control command is unknown to this version.
  case unknownSwitchCommand(line: Int, order: String)
  /// The recorded control commands lack the run's start time, so packets cannot be compared with them.
  case noOrigin
  /// The nodes spoke this other version of the protocol.
  case otherProtocol(UInt16)
}

extension CaptureError: CustomStringConvertible {
  /// A one-line message: what was found, where, and what was expected.
  package var description: String {
    switch self {
    case .system(let operation, let path, let code): "cannot \(operation) \(path): \(SystemError.reason(code))"
    case .refused(let reason): "cannot capture packets: \(reason)"
    case .malformed(let file, let offset, let found, let expected):
      "\(file), byte \(offset): found \(found), expected \(expected)"
    case .noCapture(let directory):
      "\(directory) has no capture: only runs among network namespaces that record packets have one"
    case .traces(let error): error.description
    case .unknownSwitchCommand(let line, let order):
      "\(TraceFile.switch.name):\(line): \"\(order)\" is no order to the switch that this version knows"
    case .otherProtocol(let version):
      "the capture has protocol \(version), which this program does not speak: decode it with the release that made the run"
    case .noOrigin: "\(TraceFile.switch.name) does not say when the run began"
    }
  }
}
