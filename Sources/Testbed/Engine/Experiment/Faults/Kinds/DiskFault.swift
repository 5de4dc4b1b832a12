import Raft
import RaftBase

/// How a disk misbehaves.
package struct DiskFault: Hashable, Sendable {
  package enum Problem: String, Hashable, Sendable, CaseIterable {
    case slow, stall, full, tornTail = "torn-tail", lostTail = "lost-tail", readError = "read-error"
  }

  package let problem: Problem
  /// The latency that a slow disk adds to every durable write.
  package let delay: TimeSpan
}

private let problem = FaultParameter<DiskFault.Problem>(
  "problem", .words(), fallback: "required by `disk`",
  "`slow`: every durable write takes `slower_by` longer; `stall`: no write completes; `full`: only "
    + "reserved space is left; `torn-tail`, `lost-tail`: the next crash truncates or loses in-flight writes; "
    + "`read-error`: reads fail at the next restart.")
private let slowerBy = FaultParameter<TimeSpan>(
  "slower_by", .positiveDuration, fallback: "required by `slow`", "The latency added to every durable write.")

extension FaultType {
  static let disk = FaultType(
    "disk", .target, .nodes, "the target's disk misbehaves", parameters: [problem, slowerBy], lasting: "disk fault",
    checkKeys: { fault in
      guard let given = fault[problem] else {
        let words = DiskFault.Problem.allCases.map(\.rawValue).joined(separator: ", ")
        return fault.missing("problem", expected: "one of \(words)")
      }
      if given == .slow { return fault.missing("slower_by", expected: "how much longer a write takes") }
      guard fault[slowerBy] != nil else { return nil }
      return ("slower_by", "found it with problem \(given.rawValue), expected it with slow")
    },
    validate: { $2.checkMemberTarget($0, $1) },
    validateRealWorld: {
      $2.rejectInRealWorld("a disk fault", $1, because: "faults cannot be injected into real disks")
    },
    inject: { target, fault, injector in
      let disk = DiskFault(problem: fault[problem]!, delay: fault[slowerBy] ?? .zero)
      injector.apply(.beginDiskFault(disk), to: target, where: { $0 != .over }, undo: .endDiskFault(disk))
    })
}
