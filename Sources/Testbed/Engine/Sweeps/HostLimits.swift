import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftSystem

/// The memory and the free disk space of this machine, in bytes, and which runs fit them.
package struct HostLimits: Sendable {
  /// Estimates have been up to 1.6 times the measured size, and a run that fits must not be refused.
  private static let margin = 2.0

  var memory: Double
  var disk: Double

  /// Why a run cannot fit, and which keys would make it fit; nil if it may.
  package func refusal(of spec: ExperimentSpec) -> String? {
    guard let excess = excess(of: RunNeeds(spec)) else { return nil }
    var advice = "a shorter duration, a lower workload rate, or smaller values"
    if !spec.world.isReal, spec.sampling == nil { advice = "sampling: auto, \(advice)" }
    var smaller = spec
    smaller.record.history = false
    if fits(smaller) { return "\(excess); it fits with record.history: false, or try \(advice)" }
    smaller.record.latencyRatio = 0
    if fits(smaller) { return "\(excess); it fits with record: {history: false, latency: none}, or try \(advice)" }
    return "\(excess); try \(advice), a lower keys.count, or longer record.windows"
  }

  /// Why some tasks cannot all be executed here; nil if they may.
  package func refusal(of tasks: [SweepTask], in directory: String) throws -> String? {
    for task in tasks where excess(of: task.needs) != nil {
      if let refusal = refusal(of: try task.load(from: directory).spec) { return "\(task.run) \(refusal)" }
    }
    let total = tasks.reduce(0) { $0 + Double($1.needs.disk) }
    guard total > Self.margin * disk else { return nil }
    return
      "the \(tasks.count) runs to do need about \(Self.text(total)) of disk space, and \(Self.text(disk)) are free; "
      + "try record: {history: false, latency: none}, a shorter duration, or fewer values in sweep"
  }

  /// How many of these tasks fit the memory together, even if the largest ones meet: at least one, and at most `jobs`.
  package func jobs(_ jobs: Int, for tasks: [SweepTask]) -> Int {
    var total = 0.0
    for (count, bytes) in tasks.map(\.needs.memory).sorted(by: >).prefix(jobs).enumerated() {
      total += Double(bytes)
      if total > memory { return max(1, count) }
    }
    return jobs
  }

  private func fits(_ spec: ExperimentSpec) -> Bool {
    let needs = RunNeeds(spec)
    return Double(needs.memory) <= memory && Double(needs.disk) <= disk
  }

  private func excess(of needs: RunNeeds) -> String? {
    var parts: [String] = []
    if Double(needs.memory) > Self.margin * memory {
      parts.append("\(Self.text(Double(needs.memory))) of memory (this machine has \(Self.text(memory)))")
    }
    if Double(needs.disk) > Self.margin * disk {
      parts.append("\(Self.text(Double(needs.disk))) of disk space (\(Self.text(disk)) are free)")
    }
    return parts.isEmpty ? nil : "needs about \(parts.joined(separator: " and "))"
  }

  private static func text(_ bytes: Double) -> String {
    let unit: (size: Double, name: String) = bytes >= 1e13 ? (1e12, "TB") : bytes >= 1e10 ? (1e9, "GB") : (1e6, "MB")
    return String(format: "%.0f ", bytes / unit.size) + unit.name
  }
}

extension HostLimits {
  /// Refuses nothing.
  package static let unlimited = HostLimits(memory: .infinity, disk: .infinity)

  /// The limits for results in a directory, which need not exist yet. What cannot be read is no limit.
  package init(writingTo directory: String) {
    memory = Double(MemoryLimit.bytes)
    var existing = URL(fileURLWithPath: directory).standardizedFileURL
    while !FileManager.default.fileExists(atPath: existing.path), existing.path != "/" {
      existing.deleteLastPathComponent()
    }
    var facts = statvfs()
    // Some network file systems report no blocks at all.
    let isKnown = statvfs(existing.path, &facts) == 0 && facts.f_blocks > 0
    disk = isKnown ? Double(facts.f_bavail) * Double(facts.f_frsize) : .infinity
  }
}
