import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld

/// The value of `eraft run --interval`.
struct RunInterval {
  /// The keys that say where a run takes place. The whole spec need not be valid there.
  private static let placeKeys = ["world", "implementation", "hosts", "ports", "record.pcap"]

  let range: Range<TimeSpan>

  init(_ text: String) throws {
    let isLength = text.contains("+")
    let parts = text.components(separatedBy: isLength ? "+" : "..").map { try? DurationText.parse($0) }
    guard parts.count == 2, let start = parts[0], let second = parts[1], start >= .zero,
      second > (isLength ? .zero : start)
    else { throw ValidationError("expected a start and a length, such as 9h+1min, or an end, such as 90s..150s") }
    range = start..<(isLength ? start + second : second)
  }

  /// Reads the spec, and cuts the interval out of it.
  func load(_ options: SpecOptions, hosts: String?, policy: PolicyOptions) throws -> LoadedSpec {
    let place = options.values.all.filter { text in Self.placeKeys.contains(where: text.hasPrefix) }
    var unplaced = options
    unplaced.values.world = nil
    unplaced.values.overrides.removeAll(where: place.contains)
    // A file that names an adapter or the remote world may be valid only with the options.
    let whole = try (try? options.load(hosts: hosts, policy: policy)) ?? unplaced.load(policy: policy)
    guard whole.spec.sweep.isEmpty else { return whole }
    let scratch = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-\(UUID().uuidString)").path
    try FileManager.default.createDirectory(atPath: scratch, withIntermediateDirectories: false)
    defer { try? FileManager.default.removeItem(atPath: scratch) }
    var line = ProgressLine(isTerminal: isatty(STDERR_FILENO) == 1)
    defer { StandardError.write(line.clear()) }
    let began = MonotonicClock.now
    let excerpt = try RunExcerpt.spec(of: range, in: whole.spec, scratch: "\(scratch)/past") {
      StandardError.write(line.update(done: $0.done, of: $0.total, wallSeconds: (MonotonicClock.now - began).seconds))
    }
    let stored = StoredSpec(excerpt)
    try stored.inputs.write(to: scratch)
    try stored.yaml.write(toFile: "\(scratch)/interval.yaml", atomically: false, encoding: .utf8)
    return try SpecLoader.load(path: "\(scratch)/interval.yaml", overrides: place, hosts: hosts)
  }
}
