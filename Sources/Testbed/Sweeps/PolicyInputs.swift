import Foundation

/// The files that an external policy may depend on. Runs are repeated when one of them changes.
///
/// These are the files that its command names and those next to them, such as modules and model weights. A stale result is worse
/// than a repeated run, so only what is known to be no input is left out.
struct PolicyInputs {
  /// Logs and plots, which never count.
  private static let outputs: Set<String> = ["log", "out", "err", "stdout", "stderr", "png", "svg", "pdf", "html"]
  /// Specs and notes, which count if the command or one of its source files names them.
  private static let texts: Set<String> = ["yaml", "yml", "txt", "md"]
  private static let largestSource = 1 << 20

  private var fingerprints: [[String]: String] = [:]

  /// The name, size and modification time of each file.
  mutating func fingerprint(of command: [String]) -> String {
    if let known = fingerprints[command] { return known }
    let lines = command.filter { Self.facts(of: $0) != nil && !Self.outputs.contains(Self.kind(of: $0)) }
      .flatMap { Self.lines(beside: $0, command: command) }
    fingerprints[command] = lines.joined(separator: "\n")
    return lines.joined(separator: "\n")
  }

  private static func lines(beside named: String, command: [String]) -> [String] {
    let directory = URL(fileURLWithPath: named).deletingLastPathComponent().path
    let files = ((try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []).sorted()
      .compactMap { name in facts(of: "\(directory)/\(name)").map { (name: name, facts: $0) } }
    func isMentioned(_ name: String) -> Bool {
      command.contains { $0.hasSuffix(name) }
        || files.contains { source in
          kind(of: source.name) == kind(of: named) && !texts.contains(kind(of: named))
            && source.facts.st_size <= largestSource
            && FileManager.default.contents(atPath: "\(directory)/\(source.name)")?.range(of: Data(name.utf8)) != nil
        }
    }
    return files.filter { name, _ in
      guard !outputs.contains(kind(of: name)) else { return false }
      // Editors leave hidden files and backups.
      let isDoubtful = texts.contains(kind(of: name)) || name.hasPrefix(".") || name.hasSuffix("~")
      return !isDoubtful || isMentioned(name)
    }.map { "\($0.name) \($0.facts.st_size) \($0.facts.st_mtim.tv_sec).\($0.facts.st_mtim.tv_nsec)" }
  }

  /// The extension, or the name of a file without one; `log` for `sweep.log.1` too.
  private static func kind(of path: String) -> String {
    let name = path.split(separator: "/").last ?? ""
    return name.split(separator: ".").last { !$0.allSatisfy(\.isNumber) }?.lowercased() ?? ""
  }

  /// Nil unless the path is a regular file.
  private static func facts(of path: String) -> stat? {
    var facts = stat()
    return stat(path, &facts) == 0 && facts.st_mode & S_IFMT == S_IFREG ? facts : nil
  }
}
