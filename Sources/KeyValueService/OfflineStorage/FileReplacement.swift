import RaftStorage

/// Gives a file new content in two steps, so that others can be made ready before the first one counts: whenever the power
/// fails, the file is the old one or the new one.
package struct FileReplacement: Hashable, Sendable {
  /// The file.
  package let name: String
  /// Tells this replacement from others of the file.
  package let mark: String

  /// Names a replacement.
  package init(_ name: String, mark: String) {
    self.name = name
    self.mark = mark
  }

  /// Where the new content waits.
  package var newName: String { "\(name).new-\(mark)" }
  /// Where the old content stays.
  package var keptName: String { "\(name).before-\(mark)" }

  /// The replacements of a file that were made ready and do not count yet.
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

  /// Makes the new content count.
  package func commit<Files: FileSystem>(in files: inout Files) throws(StorageError) {
    try files.rename(newName, to: name)
    try files.synchronizeDirectory()
  }
}
