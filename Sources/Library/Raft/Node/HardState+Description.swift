extension HardState: CustomStringConvertible {
  /// The value in words.
  public var description: String {
    "term \(term) with \(vote.map { "a vote for \($0)" } ?? "no vote") and commit index \(commit)"
  }
}
