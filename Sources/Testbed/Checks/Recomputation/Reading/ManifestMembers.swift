import Foundation
import RaftBase
import RaftTraces

/// A manifest's JSON members as written: numbers keep their decimals, and each member has its line number.
struct ManifestMembers {
  /// A scalar member.
  struct Member {
    var line: Int
    var text: String

    /// The number's value, whose spelling changes when a program saves the manifest again; nil if it is no such number.
    func units<let decimals: Int>(of type: FixedPoint<decimals>.Type) -> Int64? {
      try? type.init(json: Data(text.utf8)).units
    }
  }

  /// Keyed by path, such as `summary.operations[2].ok`.
  private var members: [String: Member] = [:]

  init(directory: String) throws {
    let text = [UInt8](try Data(contentsOf: URL(fileURLWithPath: "\(directory)/\(Manifest.fileName)")))
    var reader = JSONReader(strict: text[...])
    do throws(UserFileError) {
      try read("", &reader)
    } catch {
      throw TraceError.malformed(
        file: Manifest.fileName, line: reader.line, column: "file", found: error.found, expected: error.expected)
    }
  }

  subscript(path: String) -> Member? { members[path] }

  private mutating func read(_ path: String, _ reader: inout JSONReader) throws(UserFileError) {
    switch reader.peek() {
    case UInt8(ascii: "{"):
      try reader.object { reader, name throws(UserFileError) in
        try read(path.isEmpty ? name : "\(path).\(name)", &reader)
      }
    case UInt8(ascii: "["):
      var place = 0
      try reader.array { reader throws(UserFileError) in
        try read("\(path)[\(place)]", &reader)
        place += 1
      }
    case UInt8(ascii: "\""): members[path] = Member(line: reader.line, text: try reader.string())
    default: members[path] = Member(line: reader.line, text: reader.spelling())
    }
  }
}
