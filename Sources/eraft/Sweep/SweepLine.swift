import RaftSweeps

/// A sweep's progress and estimated time remaining, for standard error.
struct SweepLine {
  private var line: StatusLine

  init(isTerminal: Bool) { line = StatusLine(isTerminal: isTerminal) }

  /// The text to write; nil if it is too early for another update.
  mutating func update(_ progress: SweepProgress, wallSeconds: Double) -> String? {
    line.update(wallSeconds: wallSeconds) {
      let share = min(max(progress.share, 0), 1)
      var text = "\(Int(share * 100)) %: \(progress.ended) of \(progress.total) runs"
      if progress.failed > 0 { text += ", \(progress.failed) failed" }
      if let remark = progress.remark { text += ", \(remark)" }
      let made = share - progress.kept
      let left = progress.secondsLeft ?? (made > 0 ? wallSeconds * (1 - share) / made : nil)
      if let left, share < 1 { text += ", \(StatusLine.clock(left)) left" }
      return text
    }
  }

  /// The text that clears the line; nil if there is nothing to clear.
  mutating func clear() -> String? { line.clear() }
}
