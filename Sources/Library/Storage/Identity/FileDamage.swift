/// The location and kind of corruption in a storage file.
package struct FileDamage: Hashable, Sendable, CustomStringConvertible {
  /// The file's name in its directory.
  package var file: String
  /// The offset of the first affected byte.
  package var offset: Int
  /// A description of the actual content.
  package var found: String
  /// A description of the expected content.
  package var expected: String

  package init(file: String, offset: Int, found: String, expected: String) {
    self.file = file
    self.offset = offset
    self.found = found
    self.expected = expected
  }

  /// A readable message.
  package var description: String { "\(file) is damaged at byte \(offset): found \(found), expected \(expected)" }
}

extension StorageError {
  /// The error for a corrupt file.
  static func damaged(_ file: String, _ offset: Int, found: String, expected: String) -> StorageError {
    .refused(.fileDamaged(FileDamage(file: file, offset: offset, found: found, expected: expected)))
  }
}
