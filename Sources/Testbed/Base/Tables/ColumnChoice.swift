import Raft

/// The columns of a time series as the user chose them: each by its name, or by its number counted from 1.
package struct ColumnChoice: Hashable, Sendable {
  package var time: String?
  package var value: String?
  /// The unit of numbers in the time column.
  package var unit: TimeSpan?

  package init(time: String? = nil, value: String? = nil, unit: TimeSpan? = nil) {
    (self.time, self.value, self.unit) = (time, value, unit)
  }

  package var choosesColumns: Bool { time != nil || value != nil }

  /// The choice for one of a reader's groups of needed columns: the first is the time, and the second the value.
  subscript(group: Int) -> String? { group == 0 ? time : group == 1 ? value : nil }

  /// Throws if columns are chosen, for a format that has none.
  package func requireNone(in format: String) throws(UserFileError) {
    guard choosesColumns else { return }
    throw UserFileError(found: format, expected: "a table for --time-column and --value-column")
  }
}
