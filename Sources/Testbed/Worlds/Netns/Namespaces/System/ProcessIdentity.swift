import Glibc

/// Identifies a process despite PID reuse.
struct ProcessIdentity: Hashable, Sendable {
  /// The PID.
  var number: Int32
  /// The start time, in clock ticks since boot.
  var start: UInt64

  /// This process.
  static let own = ProcessIdentity(number: getpid(), start: status(of: getpid())?.start ?? 0)

  /// Whether the process still exists and is not a zombie.
  var isAlive: Bool {
    guard let status = Self.status(of: number) else {
      // If other users' processes are hidden in /proc, EPERM from `kill` shows that the process exists.
      return kill(number, 0) == 0 || errno == EPERM
    }
    return status.start == start && status.state != "Z" && status.state != "X"
  }

  /// The state and start time of the process with this PID; nil if none is visible.
  private static func status(of number: Int32) -> (state: Substring, start: UInt64)? {
    guard let text = KernelFile.read("/proc/\(number)/stat") else { return nil }
    // The command name is in parentheses, and may contain any character.
    guard let end = text.lastIndex(of: ")") else { return nil }
    let fields = text[text.index(after: end)...].split(separator: " ")
    guard fields.count > 19, let start = UInt64(fields[19]) else { return nil }
    return (fields[0], start)
  }
}
