import RaftTraces

/// What became of the files of a run that follow from others.
package struct DerivedFilesReport: Hashable, Sendable {
  /// A file, and how it was found.
  package struct Item: Hashable, Sendable {
    /// The file's name.
    package var file: String
    /// How it was found.
    package var finding: Finding
  }

  /// How a file was found.
  package enum Finding: Hashable, Sendable {
    /// It says what follows from the raw files.
    case follows
    /// What could be recomputed is right; the text says what could not, and why.
    case partly(String)
    /// It says something else; this is where it first does.
    case differs(Difference)
    /// It cannot be recomputed; the text says why.
    case unknown(String)
  }

  /// The files, in the order in which they were judged.
  package let items: [Item]
}
