import RaftExperiment
import RaftExperimentEngine
import RaftTraces

/// Tells the user where the results are that a command displaces from its directory.
package final class KeptResults {
  private static let mostDifferences = 8

  /// How the displaced result differs from the new one, as far as that is known. The first note lists them.
  package var differences: [SpecDifference] = []
  private let directory: String
  private var known: Set<String>

  /// Must be created before the command writes.
  package init(in directory: String) throws {
    self.directory = directory
    known = Set(try ResultFolder.kept(in: directory))
  }

  package static func differences(from manifest: Manifest, to spec: String) -> [SpecDifference] {
    let version = SpecDifference(key: "eraft version", old: manifest.version, new: Version.current)
    return (manifest.version == Version.current ? [] : [version]) + SpecDifference.all(from: manifest.spec, to: spec)
  }

  /// The note on a single file.
  package static func note(on file: String, keptAs kept: String) -> String {
    "eraft: note: the earlier \(file) is kept as \(kept)"
  }

  /// A note for each result that has been kept since the last call.
  package func takeNotes() -> [String] {
    do {
      return try ResultFolder.kept(in: directory).filter { known.insert($0).inserted }.map(note)
    } catch {
      return ["eraft: warning: cannot list the earlier results: \(error)"]
    }
  }

  private func note(on kept: String) -> String {
    guard !differences.isEmpty else { return "eraft: note: the earlier results are kept in \(kept)" }
    var lines = ["eraft: note: replacing the results in \(directory), which have other settings:"]
    lines += differences.prefix(Self.mostDifferences).map { "  \($0)" }
    if differences.count > Self.mostDifferences {
      lines.append("  and \(differences.count - Self.mostDifferences) more")
    }
    lines.append("They are kept in \(kept)")
    differences = []
    return lines.joined(separator: "\n")
  }
}
