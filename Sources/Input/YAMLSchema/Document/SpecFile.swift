import Foundation

/// A spec's bytes, and access to the files that it refers to.
package struct SpecFile {
  /// The file name as the user gave it.
  package let source: String
  package let bytes: [UInt8]
  /// Reads a file that the spec refers to.
  package let readFile: (String) -> Result<[UInt8], CompanionFileError>

  package init(source: String, bytes: [UInt8], readFile: @escaping (String) -> Result<[UInt8], CompanionFileError>) {
    self.source = source
    self.bytes = bytes
    self.readFile = readFile
  }

  /// Reads a file, or throws the reason why it cannot. Paths in it are relative to its directory.
  package init(path: String) throws(SpecError) {
    switch BoundedFile.read(path, limit: SpecDocument.byteLimit) {
    case .success(let content): bytes = content
    case .failure(let error):
      throw SpecError(problems: [
        SpecProblem(
          severity: .error, place: .file(path), key: "", message: "cannot read the file: \(error.reason)")
      ])
    }
    let folder = URL(fileURLWithPath: path).deletingLastPathComponent()
    source = path
    readFile = { name in BoundedFile.read(URL(fileURLWithPath: name, relativeTo: folder).path, limit: 16 << 20) }
  }

  /// A spec that was not read from a file, and so cannot refer to other files.
  package init(text: String, source: String) {
    self.init(source: source, bytes: Array(text.utf8)) { _ in
      .failure(CompanionFileError(reason: "this spec was not read from a file"))
    }
  }

  /// Creates an empty ``SpecReading`` for this file.
  package func reading(policies: [String] = []) -> SpecReading {
    SpecReading(source: source, policies: policies, readFile: readFile)
  }
}
