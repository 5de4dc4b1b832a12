import Foundation
import RaftBase

/// Files in any form, converted by the importer in Python to the format that specs read.
struct TraceConversion {
  let bytes: [UInt8]
  let warnings: [String]

  /// Throws `CompanionFileError` with the importer's message.
  init(of files: [(path: String, bytes: [UInt8])], options: [String]) throws {
    guard let analysis = Analysis.installed else {
      throw CompanionFileError(
        reason: "found \(files[0].path), which is not in the format that eraft import writes, so it needs Python. "
          + Analysis.refusal)
    }
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-trace-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
    defer { try? FileManager.default.removeItem(at: folder) }
    let out = folder.appendingPathComponent("converted.csv")
    var command = analysis.command + ["convert", "--out=\(out.path)"] + options + files.map { "--in-spec=\($0.path)" }
    for (number, file) in files.enumerated() {
      let copy = folder.appendingPathComponent("\(number)")
      try Data(file.bytes).write(to: copy)
      command.append(copy.path)
    }
    let result = try ChildProcess.run(command, leadsGroup: false)
    let lines = result.errors.split(separator: "\n").map(String.init)
    guard result.end == .exit(code: 0) else {
      let message = lines.filter { !$0.hasPrefix("warning: ") }.joined(separator: "\n").trimmingPrefix("error: ")
      throw CompanionFileError(reason: message.isEmpty ? "the importer failed: \(result.end)" : String(message))
    }
    bytes = Array(try Data(contentsOf: out))
    warnings = lines.map { String($0.trimmingPrefix("warning: ")) }
  }
}
