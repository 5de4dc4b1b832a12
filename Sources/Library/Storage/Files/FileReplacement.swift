/// Replaces a file atomically in two phases, so that several files can be prepared before any is committed. After a
/// power loss at any point, the file has either its old or its new content.
package struct FileReplacement: Hashable, Sendable {
  /// The file.
  package let name: String
  /// Distinguishes this replacement from others of the same file.
  package let mark: String

  package init(_ name: String, mark: String) {
    self.name = name
    self.mark = mark
  }

  /// The name of the prepared new content.
  package var newName: String { "\(name).new-\(mark)" }
  /// The name of the copy of the old content.
  package var keptName: String { "\(name).before-\(mark)" }

  /// The replacements of a file that are prepared but not committed.
  package static func waiting<Files: FileSystem>(
    for name: String, in files: inout Files
  ) throws(StorageError) -> [FileReplacement] {
    try files.list().filter { $0.hasPrefix("\(name).new-") }
      .map { FileReplacement(name, mark: String($0.dropFirst("\(name).new-".count))) }
  }

  /// Durably writes the new content and a copy of the old, next to the old file.
  package func prepare<Files: FileSystem>(_ content: [UInt8], in files: inout Files) throws(StorageError) {
    let old = try files.open(name, .read)
    let former = try files.bytes(of: old, limit: .max)
    for (name, bytes) in [(keptName, former), (newName, content)] {
      let file = try files.create(name)
      try files.writeAll(bytes, to: file, at: 0)
      try files.synchronize(file)
    }
    try files.synchronizeDirectory()
  }

  /// Durably renames the new content over the file.
  package func commit<Files: FileSystem>(in files: inout Files) throws(StorageError) {
    try files.rename(newName, to: name)
    try files.synchronizeDirectory()
  }
}
