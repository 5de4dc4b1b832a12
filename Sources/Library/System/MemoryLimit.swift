import Foundation

/// The memory that this process may use.
package enum MemoryLimit {
  /// The least of the machine's memory and the process's limits. What cannot be read is no limit.
  package static let bytes: Int = {
    var addressSpace = rlimit()
    let isLimited = getrlimit(__rlimit_resource_t(RLIMIT_AS.rawValue), &addressSpace) == 0
    let limits = [Int(ProcessInfo.processInfo.physicalMemory)] + controlGroupLimits
    return limits.reduce(isLimited ? Int(clamping: addressSpace.rlim_cur) : .max, min)
  }()

  /// The memory limits of this process's control group and its ancestors, as a container or a Slurm job sets them.
  private static var controlGroupLimits: [Int] {
    func lines(_ path: String) -> [Substring] {
      ((try? String(contentsOfFile: path, encoding: .utf8)) ?? "").split(separator: "\n")
    }
    return lines("/proc/self/cgroup").flatMap { line -> [Int] in
      let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
      guard fields.count == 3, fields[1].isEmpty || fields[1] == "memory" else { return [] }
      let file = fields[1].isEmpty ? "memory.max" : "memory.limit_in_bytes"
      let groups = fields[2].split(separator: "/")
      return (0...groups.count).compactMap { depth in
        lines("/sys/fs/cgroup/\(fields[1])/\(groups.prefix(depth).joined(separator: "/"))/\(file)").first
          .flatMap { Int($0) }
      }
    }
  }
}
