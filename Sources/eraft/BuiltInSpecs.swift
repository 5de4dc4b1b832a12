import ArgumentParser
import Foundation
import RaftBase

/// The specs that come with the program, which are run by their names: `quickstart`, `E9`, `local/steady`.
struct BuiltInSpecs {
  /// The directory with all of them; nil for a program that stands alone.
  var directory: String?

  static var installed: BuiltInSpecs { beside(program: CurrentExecutable.link) }

  /// Those of the nearest directory above a program: `share/eraft/experiments` where it is installed, `experiments` in a
  /// checkout.
  static func beside(program: String) -> BuiltInSpecs {
    var above = URL(fileURLWithPath: program).resolvingSymlinksInPath()
    while above.path != "/" {
      above.deleteLastPathComponent()
      for name in ["share/eraft/experiments", "experiments"] {
        let directory = above.appendingPathComponent(name).path
        // Other people have directories of experiments, too.
        if FileManager.default.fileExists(atPath: "\(directory)/quickstart.yaml") {
          return BuiltInSpecs(directory: directory)
        }
      }
    }
    return BuiltInSpecs(directory: nil)
  }

  /// The version of the installation that has them, with its commit; nil in a checkout, of which any commit may be built.
  var version: String? {
    let text = directory.flatMap { try? String(contentsOfFile: "\($0)/../version", encoding: .utf8) }
    return text?.trimmingCharacters(in: .whitespacesAndNewlines)
  }

  /// Their names in order: paths below the directory, without `.yaml`.
  var names: [String] {
    let files = directory.flatMap { try? FileManager.default.subpathsOfDirectory(atPath: $0) } ?? []
    return files.filter { $0.hasSuffix(".yaml") }.map { String($0.dropLast(5)) }.sorted()
  }

  /// The path of the spec that is meant by `text`: a file of that path, else the built-in spec of that name, for which its
  /// last part is enough when no other ends in it. Throws what is said of a name that nothing has.
  func path(of text: String) throws(ValidationError) -> String {
    var isDirectory: ObjCBool = false
    let exists = FileManager.default.fileExists(atPath: text, isDirectory: &isDirectory)
    // Text with an extension or a leading slash is a path; the loader reports any problem with it.
    if exists && !isDirectory.boolValue || text.contains(".") || text.hasPrefix("/") { return text }
    let names = names
    let meant = names.contains(text) ? [text] : names.filter { $0.hasSuffix("/\(text)") }
    if let directory, meant.count == 1 { return "\(directory)/\(meant[0]).yaml" }
    guard meant.isEmpty else { throw ValidationError("that is \(meant.joined(separator: " or "))") }
    let isOwn = FileManager.default.fileExists(atPath: "\(text).yaml")
    let lastParts = names.compactMap { $0.split(separator: "/").last.map(String.init) }
    let near = isOwn ? "\(text).yaml" : NearestName.of(text, among: names + lastParts)
    throw ValidationError("no such file or built-in spec\(NearestName.hint(near))")
  }
}
