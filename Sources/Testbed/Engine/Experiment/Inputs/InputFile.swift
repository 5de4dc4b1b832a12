import Foundation
import RaftBase

/// A trace that a stored spec refers to, as `inputs/KIND-CHECKSUM.csv`.
///
/// The checksum is part of the path, so specs with equal text have equal traces. Sweeps and caches rely on that.
package struct InputFile: Sendable {
  enum Kind: String, CaseIterable {
    case load, prices, revocations
    case roundTrips = "round-trips"
  }

  /// The subdirectory, next to the spec.
  package static let directory = "inputs"
  /// Higher than the limit for user-supplied tables, because scaled rates have up to 17 digits.
  static let byteLimit = 256 << 20
  private static let checksumDigits = 16

  /// Relative to the spec.
  package let path: String
  package let bytes: [UInt8]

  init(_ kind: Kind, bytes: [UInt8]) {
    path = "\(Self.directory)/\(kind.rawValue)-\(Self.checksum(of: bytes)).csv"
    self.bytes = bytes
  }

  /// Throws unless the bytes match the checksum in the path. CRLF line endings, as from a Git checkout, are accepted.
  init(path: String, verifying bytes: [UInt8]) throws(UserFileError) {
    let (found, expected) = (Self.checksum(of: bytes), Self.checksum(in: path) ?? "")
    self.path = path
    self.bytes = found == expected ? bytes : bytes.filter { $0 != UInt8(ascii: "\r") }
    guard found == expected || Self.checksum(of: self.bytes) == expected else {
      throw UserFileError(
        .file, found: "the checksum \(found)",
        expected: "\(expected) as in its name: the file changed after it was stored")
    }
  }

  static func isNamed(by path: String) -> Bool { checksum(in: path) != nil }

  private static func checksum(of bytes: [UInt8]) -> String { String(sha256Hex(bytes).prefix(checksumDigits)) }

  private static func checksum(in path: String) -> String? {
    let digits = path.dropLast(".csv".count).suffix(checksumDigits)
    let matches = Kind.allCases.contains { "/\(path)".hasSuffix("/\(directory)/\($0.rawValue)-\(digits).csv") }
    return matches && digits.allSatisfy(\.isHexDigit) ? String(digits) : nil
  }

  /// The paths of the input files below a directory, relative to it.
  package static func paths(in parent: String) throws -> [String] {
    var isDirectory: ObjCBool = false
    guard FileManager.default.fileExists(atPath: "\(parent)/\(directory)", isDirectory: &isDirectory),
      isDirectory.boolValue
    else { return [] }
    return try FileManager.default.contentsOfDirectory(atPath: "\(parent)/\(directory)").sorted()
      .map { "\(directory)/\($0)" }.filter(isNamed)
  }
}

extension [InputFile] {
  /// Writes the files that are missing or damaged below a directory, each atomically: sweep tasks may be reading them.
  package func write(to parent: String) throws {
    var written: Set<String> = []
    for file in self where written.insert(file.path).inserted {
      let (url, data) = (URL(fileURLWithPath: "\(parent)/\(file.path)"), Data(file.bytes))
      guard FileManager.default.contents(atPath: url.path) != data else { continue }
      try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
      try data.write(to: url, options: .atomic)
    }
  }

  /// Removes the input files of earlier specs from a directory. The user's own files are kept.
  package func removeOthers(from parent: String) throws {
    for path in Set(try InputFile.paths(in: parent)).subtracting(map(\.path)) {
      guard unlink("\(parent)/\(path)") == 0 || errno == ENOENT else { throw SystemError("\(parent)/\(path)") }
    }
  }
}
