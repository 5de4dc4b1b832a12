import RaftTraces

/// The results of recomputing a run's derived files.
package struct DerivedFilesReport: Hashable, Sendable {
  /// The result for one file.
  package struct Item: Hashable, Sendable {
    /// The file's name.
    package var file: String
    package var finding: Finding
  }

  /// The result of checking a file.
  package enum Finding: Hashable, Sendable {
    /// It matches the raw files.
    case follows
    /// The part that could be recomputed matches; the text says what could not be recomputed, and why.
    case partly(String)
    /// It does not match; the value is the first difference.
    case differs(Difference)
    /// It cannot be recomputed; the text says why.
    case unknown(String)
  }

  /// The files, in the order in which they were checked.
  package let items: [Item]
}
