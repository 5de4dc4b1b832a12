import RaftBase

/// Warnings that several readers share.
extension TableNote {
  /// Forwards a monitoring system's warning or status.
  static func incomplete(_ status: String) -> TableNote {
    TableNote(
      found: "'\(UserFileError.excerpt(status))'", readAs: "a partial result",
      advice: "check that no page or series is missing")
  }

  /// Values missing at either end of a series leave no gap that would be reported.
  static func missingValues(of series: String) -> TableNote {
    TableNote(
      found: "times without a number for \(UserFileError.excerpt(series))", readAs: "missing",
      advice: "a series lasts from its first number to its last")
  }
}
