import Foundation

/// An installation's `share/eraft/python`, or a checkout's `analysis`. Neither has compiled code, so it suits any interpreter.
enum PolicyLibrary {
  /// Lets the policies that this process starts import `eraft_policy`.
  static func export() {
    let inherited = ProcessInfo.processInfo.environment["PYTHONPATH"] ?? ""
    if let path = searchPath(extending: inherited, specs: .installed) { setenv("PYTHONPATH", path, 1) }
  }

  /// `inherited` followed by the library next to the specs; nil if there is nothing to add.
  static func searchPath(extending inherited: String, specs: BuiltInSpecs) -> String? {
    guard let directory = specs.directory else { return nil }
    let root = URL(fileURLWithPath: directory).deletingLastPathComponent()
    let candidates = ["python", "analysis"].map { root.appendingPathComponent($0).path }
    guard let library = candidates.first(where: { FileManager.default.fileExists(atPath: "\($0)/eraft_policy") }),
      !inherited.components(separatedBy: ":").contains(library)
    else { return nil }
    return inherited.isEmpty ? library : "\(inherited):\(library)"
  }
}
