extension SpecReading {
  /// Whether a section has exactly the parameters that its `model` takes; reports the first mismatch. Parameters in
  /// `optional` may be missing.
  func accepts(
    _ parameters: [String], optional: [String] = [], of model: String, in node: SpecNode, _ key: String
  ) -> Bool {
    let given = (node.entries ?? []).map(\.key).filter { $0 != "model" }
    let known = parameters + optional
    for name in given where !known.contains(name) {
      let expected = known.isEmpty ? "none" : known.joined(separator: " and ")
      refuse("\(key).\(name)", "found a parameter that \(model) does not have, expected \(expected)")
      return false
    }
    for name in parameters where !given.contains(name) {
      refuse("\(key).\(name)", at: node.place, "found nothing, expected the \(name) of \(model)")
      return false
    }
    return true
  }
}
