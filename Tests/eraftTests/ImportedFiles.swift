import ArgumentParser
import Foundation
import Testing

@testable import eraft

/// The result of `eraft import`.
struct ImportedFiles {
  /// The output file; empty if the import failed.
  let text: String
  /// The warnings, or the error.
  let messages: String

  /// The fields of each row below the header.
  var table: [[Substring]] {
    text.split(separator: "\n").filter { !$0.hasPrefix("#") }.dropFirst().map { $0.split(separator: ",") }
  }

  /// The rows, separated by spaces, without the one that only marks the end of a load.
  var rows: String {
    let hasMarker =
      text.hasPrefix("# eraft trace: load") && table.count > 1 && table[table.count - 2][1] == table.last?[1]
    return table.dropLast(hasMarker ? 1 : 0).map { $0.joined(separator: ",") }.joined(separator: " ")
  }

  /// Imports files with these contents.
  init(_ contents: [String], _ options: String = "") throws {
    let scratch = try Scratch()
    defer { withExtendedLifetime(scratch) {} }
    try self.init(paths: contents.enumerated().map { try scratch.file("\($0)", $1) }, options)
  }

  init(paths: [String], _ options: String = "") throws {
    let out = paths[0] + UUID().uuidString + ".csv"
    let outcome = try ImportCommand.parse(paths + ["--out", out] + options.split(separator: " ").map(String.init))
      .outcome()
    text = outcome.code == .success ? try String(contentsOfFile: out, encoding: .utf8) : ""
    messages = outcome.errors.joined(separator: "\n")
  }

  /// Expects the rows, and either a warning or none.
  func gives(_ expected: String, warning: String? = nil, at location: SourceLocation = #_sourceLocation) {
    #expect(rows == expected, "\(messages)", sourceLocation: location)
    #expect(warning.map { messages.contains($0) } ?? messages.isEmpty, "\(messages)", sourceLocation: location)
  }

  func fails(with part: String, at location: SourceLocation = #_sourceLocation) {
    #expect(text.isEmpty && messages.contains(part), "\(messages)", sourceLocation: location)
  }
}
