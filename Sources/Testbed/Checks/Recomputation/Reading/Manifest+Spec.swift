import Raft
import RaftExperiment
import RaftNodeConfig
import RaftTraces

extension Manifest {
  /// How stale the run's `bounded` reads may be.
  package func boundedAge(in directory: String) throws -> TimeSpan { try parseSpec(in: directory).group.boundedAge }

  /// Throws ``SpecError`` if the spec cannot be read.
  func parseSpec(in directory: String) throws -> ExperimentSpec {
    try SpecLoader.parse(stored: spec, in: directory, source: "the manifest's spec", policies: policyNames).spec
  }

  /// The spec may name a policy that is known only to the program that ran it.
  private var policyNames: [String] {
    let lines = spec.split(separator: "\n")
    guard let section = lines.firstIndex(of: "policy:") else { return [] }
    return lines[(section + 1)...].prefix { $0.hasPrefix("  ") }.filter { $0.hasPrefix("  name: ") }
      .map { String($0.dropFirst("  name: ".count)) }
  }
}
