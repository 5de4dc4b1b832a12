extension HardState: CustomStringConvertible {
  /// A description of the term, vote and commit index.
  public var description: String {
    "term \(term) with \(vote.map { "a vote for \($0)" } ?? "no vote") and commit index \(commit)"
  }
}
