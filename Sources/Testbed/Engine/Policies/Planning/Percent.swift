/// Formats a ratio as a whole percentage, for the reason text of an action.
func percent(_ ratio: Double) -> String {
  guard ratio.isFinite, ratio.magnitude < 1e6 else { return "\(ratio)" }
  return "\(Int((ratio * 100).rounded())) %"
}
