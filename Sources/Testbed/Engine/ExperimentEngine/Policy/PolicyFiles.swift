import Glibc
import Raft
import RaftBase
import RaftPolicies
import RaftTraces

/// The files of a run directory that show what a policy saw, replied and printed. Each is created at its first line.
package final class PolicyFiles {
  private enum File {
    case observations, replies, errors

    var name: String {
      switch self {
      case .observations: RunDirectory.observationsFile
      case .replies: RunDirectory.repliesFile
      case .errors: RunDirectory.policyLogFile
      }
    }

    var limit: Int { self == .errors ? 16 << 20 : 256 << 20 }
  }

  /// Why a file is incomplete.
  private(set) var problem: String?
  private let directory: String
  private let recordsDecisions: Bool
  private var descriptors: [File: Int32] = [:]
  private var sizes: [File: Int] = [:]
  private var stopped: Set<File> = []
  /// The heading for the next bytes of standard error.
  private var heading: String?
  /// The number of the last observation, until it is taken. A command counts only those that it is sent.
  private var decision: Int?

  init(directory: String, recordsDecisions: Bool) {
    self.directory = directory
    self.recordsDecisions = recordsDecisions
  }

  deinit { for descriptor in descriptors.values { close(descriptor) } }

  func takeDecision() -> Int? { decision.take() }

  func recordObservation(_ observation: Observation, json: @autoclosure () -> [UInt8]) {
    decision = observation.decision
    heading = "--- decision \(observation.decision) at \(observation.at.seconds) s\n"
    if recordsDecisions { append(json() + [UInt8(ascii: "\n")], to: .observations) }
  }

  func recordReply(_ actions: [ProposedAction], to observation: Observation) {
    guard recordsDecisions, !stopped.contains(.observations) else { return }
    append(ActionJSON.encode(actions, in: observation) + [UInt8(ascii: "\n")], to: .replies)
  }

  func recordErrors(_ bytes: ArraySlice<UInt8>) { append(Array((heading.take() ?? "").utf8) + bytes, to: .errors) }

  private func append(_ bytes: [UInt8], to file: File) {
    guard !stopped.contains(file) else { return }
    sizes[file, default: 0] += bytes.count
    guard sizes[file, default: 0] <= file.limit else { return stop(file, "it reached \(file.limit >> 20) MiB") }
    let path = "\(directory)/\(file.name)"
    let descriptor = descriptors[file] ?? open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else { return stop(file, "\(SystemError(path))") }
    descriptors[file] = descriptor
    do { try bytes.withUnsafeBytes { try Descriptor.writeAll(descriptor, $0) } } catch { stop(file, "\(error)") }
  }

  private func stop(_ file: File, _ reason: String) {
    stopped.insert(file)
    problem = problem ?? "\(file.name) is incomplete: \(reason)"
  }
}
