import RaftBase

/// Why the switch could not be measured.
package enum MeasurementFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// The network namespaces could not be set up.
  case namespaces(NamespaceError)
  /// The switch process failed.
  case process(SwitchProcess.Failure)
  /// A system call failed; the text says which.
  case system(String)

  /// What went wrong, in one line.
  package var description: String {
    switch self {
    case .namespaces(let refusal): refusal.description
    case .process(let failure): failure.description
    case .system(let text): text
    }
  }

  /// Starts a background thread.
  static func thread(_ body: @escaping @Sendable () -> Void) throws(MeasurementFailure) -> SystemThread {
    do { return try SystemThread(body) } catch { throw .system("\(error)") }
  }
}
