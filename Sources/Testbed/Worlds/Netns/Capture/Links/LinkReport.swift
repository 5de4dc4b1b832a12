import RaftTraces

/// The result of verifying a run's links against its capture.
package struct LinkReport: Sendable {
  /// The links that carried packets, ordered by the host numbers of sender and receiver.
  package let rows: [LinkRow]
  /// Over all links whose delays are known exactly: the number of packets whose delay error exceeds the p99 bound, and the total
  /// number. A single link may have too few packets to tell a busy moment from a wrong delay.
  package let strays: (count: Int, packets: Int)
  /// The overall result.
  package let outcome: Outcome
  /// The bounds that the links were checked against.
  package let bounds: LinkBounds
  /// Caveats on the capture, one sentence each.
  package let remarks: [String]

  /// The overall result for a run's links.
  package enum Outcome: Hashable, Sendable {
    /// Every link with enough packets matched its configuration.
    case asConfigured
    /// A link did not match, or too many packets exceeded the bound: the run's results are invalid.
    case wrong
    /// No link had enough packets to be checked.
    case unchecked
  }

  /// Derives the outcome from the rows.
  init(rows: [LinkRow], strays: (count: Int, packets: Int), bounds: LinkBounds, remarks: [String]) {
    self.rows = rows
    self.strays = strays
    self.bounds = bounds
    self.remarks = remarks
    let mayStray =
      strays.packets < LinkEvaluation.fewestForTail
      || Double(strays.count) <= Double(strays.packets) * (1 - LinkEvaluation.tail)
    if !mayStray || rows.contains(where: { $0.verdict != .ok && $0.verdict != .unchecked }) {
      outcome = .wrong
    } else {
      outcome = rows.contains { $0.verdict == .ok } ? .asConfigured : .unchecked
    }
  }

  /// Writes `links.csv` into the run's directory, and the verdict into its manifest, in one step.
  ///
  /// The verdict becomes `invalid` if a link was wrong, and reverts to its earlier value if a later check passes. If
  /// the links are unchecked, it does not change.
  @discardableResult
  package func write(to directory: RunDirectory) throws(TraceError) -> Manifest {
    let trace = try AddedTrace<LinkRow>(to: directory)
    for row in rows { try trace.write(row) }
    return try trace.finish { manifest in
      if outcome != .unchecked { manifest.judge(linksAreAsConfigured: outcome == .asConfigured) }
    }
  }
}
