import Glibc

/// A process, told apart from a later one with the same number.
struct ProcessIdentity: Hashable, Sendable {
  /// The process's number.
  var number: Int32
  /// When it started, in ticks since the machine did.
  var start: UInt64

  /// This process.
  static let own = ProcessIdentity(number: getpid(), start: status(of: getpid())?.start ?? 0)

  /// Whether the process is still there; one that only waits for its parent to look at its end is not.
  var isAlive: Bool {
    guard let status = Self.status(of: number) else {
      // Where other users' processes are hidden, a signal that may not be sent shows that there is one.
      return kill(number, 0) == 0 || errno == EPERM
    }
    return status.start == start && status.state != "Z" && status.state != "X"
  }

  /// The state and the start of the process with this number, or nil when there is none to be seen.
  private static func status(of number: Int32) -> (state: Substring, start: UInt64)? {
    guard let text = KernelFile.read("/proc/\(number)/stat") else { return nil }
    // The program's name stands in parentheses, and may hold any character.
    guard let end = text.lastIndex(of: ")") else { return nil }
    let fields = text[text.index(after: end)...].split(separator: " ")
    guard fields.count > 19, let start = UInt64(fields[19]) else { return nil }
    return (fields[0], start)
  }
}
