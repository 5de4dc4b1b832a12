/// Recognizes the rows and columns in which a spreadsheet summarizes the others, and reports that they were left out.
package struct SummaryLabels {
  private static let names: Set = [
    "total", "totals", "grandtotal", "subtotal", "sum", "all", "overall", "average", "avg", "mean", "median", "min",
    "minimum", "max", "maximum",
  ]

  private var found: Set<String> = []

  package init() {}

  /// Whether a label is that of a summary, such as `Total`; if so, ``note`` will name it.
  package mutating func excludes(_ label: String) -> Bool {
    guard Self.names.contains(FoldedName(label).text) else { return false }
    found.insert(label)
    return true
  }

  /// Nil if nothing was excluded.
  package var note: TableNote? {
    guard !found.isEmpty else { return nil }
    return TableNote(
      found: found.sorted().map { "'\($0)'" }.joined(separator: ", "), readAs: "a summary and left out",
      advice: "rename it if it is not one")
  }
}
