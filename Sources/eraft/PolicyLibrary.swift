import Foundation

/// An installation's `share/eraft/python`. It contains only `eraft_policy`, so it suits any interpreter.
enum PolicyLibrary {
  /// Lets the policies that this process starts import `eraft_policy`.
  static func export() {
    let inherited = ProcessInfo.processInfo.environment["PYTHONPATH"] ?? ""
    if let path = searchPath(extending: inherited, specs: .installed) { setenv("PYTHONPATH", path, 1) }
  }

  /// `inherited` followed by the library next to the specs; nil if there is nothing to add.
  static func searchPath(extending inherited: String, specs: BuiltInSpecs) -> String? {
    guard let directory = specs.directory else { return nil }
    let library = URL(fileURLWithPath: directory).deletingLastPathComponent().appendingPathComponent("python").path
    guard FileManager.default.fileExists(atPath: "\(library)/eraft_policy"),
      !inherited.components(separatedBy: ":").contains(library)
    else { return nil }
    return inherited.isEmpty ? library : "\(inherited):\(library)"
  }
}
