/// A trace that is derived from a finished run's output and added to its directory.
///
/// It is written to a temporary file that ``finish(_:)`` renames; until then the directory is unchanged. The manifest
/// never lists a file with other contents: an older trace of the same name is unlisted before it is replaced.
package final class AddedTrace<Row: TraceRow> {
  private let directory: RunDirectory
  private let writer: CSVWriter<Row>
  private let target: String
  private var temporary: String { "\(target).new" }
  private var isFinished = false

  /// Begins a trace for a run that ended.
  package init(to directory: RunDirectory) throws(TraceError) {
    self.directory = directory
    target = "\(directory.path)/\(Row.schema.file.name)"
    // Remove the temporary file of an earlier attempt that was killed.
    try POSIX.removeFile("\(target).new")
    writer = try CSVWriter(path: "\(target).new")
  }

  deinit {
    if !isFinished { try? POSIX.removeFile(temporary) }
  }

  /// Appends a row.
  package func write(_ row: Row) throws(TraceError) { try writer.write(row) }

  /// Renames the file into place, lists it in the manifest, and returns the manifest.
  ///
  /// `change` may modify the manifest further in the same step. The manifest of a killed run lists no files, and this
  /// one is not added either.
  @discardableResult
  package func finish(_ change: (inout Manifest) -> Void = { _ in }) throws(TraceError) -> Manifest {
    var digest = try writer.close()
    digest.name = Row.schema.file.name
    var manifest = try Manifest(directory: directory.path)
    let listsFiles = !manifest.files.isEmpty
    if manifest.files.contains(where: { $0.name == digest.name }) {
      manifest.files.removeAll { $0.name == digest.name }
      try directory.replace(manifest: manifest)
    }
    try POSIX.move(temporary, to: target)
    isFinished = true
    if listsFiles {
      let order = TraceFile.allCases.map(\.name)
      let place = order.firstIndex(of: digest.name) ?? order.endIndex
      let index = manifest.files.firstIndex { order.firstIndex(of: $0.name).map { $0 > place } ?? true }
      manifest.files.insert(digest, at: index ?? manifest.files.endIndex)
    }
    change(&manifest)
    try directory.replace(manifest: manifest)
    return manifest
  }
}
