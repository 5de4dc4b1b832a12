import ArgumentParser
import Foundation
import RaftBase

/// The bundled specs, which can be run by name: `quickstart`, `E9`, `local/steady`.
struct BuiltInSpecs {
  /// The directory that contains them; nil for a standalone executable.
  var directory: String?

  static var installed: BuiltInSpecs { beside(program: CurrentExecutable.link) }

  /// Finds the specs in the nearest directory above the executable: `share/eraft/experiments` in an installation,
  /// `experiments` in a checkout.
  static func beside(program: String) -> BuiltInSpecs {
    var above = URL(fileURLWithPath: program).resolvingSymlinksInPath()
    while above.path != "/" {
      above.deleteLastPathComponent()
      for name in ["share/eraft/experiments", "experiments"] {
        let directory = above.appendingPathComponent(name).path
        // An unrelated directory may also be called `experiments`.
        if FileManager.default.fileExists(atPath: "\(directory)/quickstart.yaml") {
          return BuiltInSpecs(directory: directory)
        }
      }
    }
    return BuiltInSpecs(directory: nil)
  }

  /// The installation's version and commit; nil in a checkout, where the executable may be built from any commit.
  var version: String? {
    let text = directory.flatMap { try? String(contentsOfFile: "\($0)/../version", encoding: .utf8) }
    return text?.trimmingCharacters(in: .whitespacesAndNewlines)
  }

  /// The sorted names: paths relative to the directory, without `.yaml`.
  var names: [String] {
    let files = directory.flatMap { try? FileManager.default.subpathsOfDirectory(atPath: $0) } ?? []
    return files.filter { $0.hasSuffix(".yaml") }.map { String($0.dropLast(5)) }.sorted()
  }

  private var families: [ScenarioFamily] { directory.map(ScenarioFamily.all) ?? [] }

  /// The family that `text` names, unless a file or a spec has that name too.
  func family(named text: String) -> ScenarioFamily? {
    (try? path(of: text)) == nil ? families.first { $0.isNamed(text) } : nil
  }

  /// As ``path(of:)``, but leaves the name of a family as it is, since its spec depends on the seed.
  func pathOrFamily(of text: String) throws(ValidationError) -> String {
    family(named: text) == nil ? try path(of: text) : text
  }

  /// Resolves `text` to a spec's path: an existing file, or else the built-in spec of that name. The last component of
  /// a name is enough if it is unique. Throws if the name is unknown or ambiguous.
  func path(of text: String) throws(ValidationError) -> String {
    var isDirectory: ObjCBool = false
    let exists = FileManager.default.fileExists(atPath: text, isDirectory: &isDirectory)
    // Text with an extension or a leading slash is a path; the loader reports any problem with it.
    if exists && !isDirectory.boolValue || text.contains(".") || text.hasPrefix("/") { return text }
    let names = names
    let meant = names.contains(text) ? [text] : names.filter { $0.hasSuffix("/\(text)") }
    if let directory, meant.count == 1 { return "\(directory)/\(meant[0]).yaml" }
    guard meant.isEmpty else { throw ValidationError("that is \(meant.joined(separator: " or "))") }
    if families.contains(where: { $0.isNamed(text) }) {
      throw ValidationError("that is a family of specs; eraft locate \(text) --seed N draws one")
    }
    let isOwn = FileManager.default.fileExists(atPath: "\(text).yaml")
    let lastParts = names.compactMap { $0.split(separator: "/").last.map(String.init) }
    let near = isOwn ? "\(text).yaml" : NearestName.of(text, among: names + lastParts + families.map(\.fullName))
    throw ValidationError("no such file or built-in spec\(NearestName.hint(near))")
  }
}
