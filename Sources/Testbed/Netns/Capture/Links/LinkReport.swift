import RaftTraces

/// What a capture says of the links of a run.
package struct LinkReport: Sendable {
  /// The links that packets went over, by sender and receiver in the order of the hosts' numbers.
  package let rows: [LinkRow]
  /// How many packets of all links without jitter were further from their models than the outer bound, and how many there
  /// are: of a single link there may be too few to tell a busy moment from a wrong delay.
  package let strays: (count: Int, packets: Int)
  /// What to think of the run.
  package let outcome: Outcome
  /// The bounds that the links were held to.
  package let bounds: LinkBounds
  /// Anything that limits what the capture can tell, a sentence each.
  package let remarks: [String]

  /// What to think of a run's links as a whole.
  package enum Outcome: Hashable, Sendable {
    /// Every link that had enough packets was what the run says.
    case asConfigured
    /// Some link was not, or too many packets strayed: the run's numbers stand for nothing.
    case wrong
    /// No link had enough packets to say.
    case unchecked
  }

  /// Sums up the rows.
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
  /// The verdict becomes `invalid` when a link was wrong, and what it was before when the links are found right after
  /// all; where nothing can be said it stays.
  @discardableResult
  package func write(to directory: RunDirectory) throws(TraceError) -> Manifest {
    let trace = try AddedTrace<LinkRow>(to: directory)
    for row in rows { try trace.write(row) }
    return try trace.finish { manifest in
      if outcome != .unchecked { manifest.judge(linksAreAsConfigured: outcome == .asConfigured) }
    }
  }
}
