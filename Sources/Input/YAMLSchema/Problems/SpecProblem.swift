/// An error or a warning about a spec, in one line.
package struct SpecProblem: Hashable, Sendable, CustomStringConvertible {
  /// Whether a problem prevents the run.
  package enum Severity: String, Hashable, Sendable {
    /// The spec cannot run.
    case error
    /// The spec runs and may not do what was meant.
    case warning
  }

  package var severity: Severity
  /// The source location.
  package var place: SpecLocation
  /// The key, such as `group.heartbeat` or `faults[2].at`; empty when no key is concerned.
  package var key: String
  /// What was found and what was expected.
  package var message: String

  package init(severity: Severity, place: SpecLocation, key: String, message: String) {
    self.severity = severity
    self.place = place
    self.key = key
    self.message = message
  }

  /// The problem in one line, such as `spec.yaml:12:5: group.heartbeat: found -5ms, expected a positive duration`.
  package var description: String {
    let mark = severity == .warning ? "warning: " : ""
    return key.isEmpty ? "\(place): \(mark)\(message)" : "\(place): \(mark)\(key): \(message)"
  }
}

/// A spec was rejected, with all errors that were found.
package struct SpecError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The errors in the order of the file, at least one.
  package var problems: [SpecProblem]

  package init(problems: [SpecProblem]) { self.problems = problems }

  /// One line per problem.
  package var description: String { problems.map(\.description).joined(separator: "\n") }
}
