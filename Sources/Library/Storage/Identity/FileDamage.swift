/// What is wrong with a file of a storage, and where.
package struct FileDamage: Hashable, Sendable, CustomStringConvertible {
  /// The file's name in its directory.
  package var file: String
  /// The first byte concerned.
  package var offset: Int
  /// What is there.
  package var found: String
  /// What belongs there.
  package var expected: String

  /// Creates a report of damage.
  package init(file: String, offset: Int, found: String, expected: String) {
    self.file = file
    self.offset = offset
    self.found = found
    self.expected = expected
  }

  /// The value as a sentence.
  package var description: String { "\(file) is damaged at byte \(offset): found \(found), expected \(expected)" }
}

extension StorageError {
  /// The refusal of a damaged file.
  package static func damaged(_ file: String, _ offset: Int, found: String, expected: String) -> StorageError {
    .refused(.fileDamaged(FileDamage(file: file, offset: offset, found: found, expected: expected)))
  }
}
