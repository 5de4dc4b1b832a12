import Foundation

/// Prints the seeds that were running when the process traps: a failed precondition is a finding, and needs its seed to be
/// reproduced.
///
/// A process has one reporter at a time. The signal handler reads only plain memory, which is safe at any time.
struct CrashReporter {
  private static let signals = [SIGILL, SIGTRAP, SIGSEGV, SIGBUS, SIGFPE, SIGABRT]

  /// Installs the signal handlers, for `jobs` threads.
  init(jobs: Int) {
    CrashMemory.begin(jobs: jobs)
    for number in Self.signals { CrashMemory.watch(number) }
  }

  /// Records that a thread begins a seed.
  func began(_ job: Int, _ seed: UInt64, options: String, mutant: String?) {
    CrashMemory.recordSeed(job, seed, " \(options)" + (mutant.map { " --mutant \($0)" } ?? ""))
  }

  /// Restores the previous signal handlers.
  func end() {
    for number in Self.signals { CrashMemory.unwatch(number) }
  }
}

/// The memory that a signal handler can read: fixed buffers, no locks. A thread writes to its own part only.
private enum CrashMemory {
  /// The size in bytes of the buffer for the options that follow a seed on the command line, including a length byte.
  private static let wordsLength = 128

  nonisolated(unsafe) private static let seeds = UnsafeMutablePointer<UInt64>.allocate(capacity: 1_024)
  nonisolated(unsafe) private static let words = UnsafeMutablePointer<UInt8>.allocate(capacity: 1_024 * wordsLength)
  nonisolated(unsafe) private static var count = 0
  /// The previous handler of each signal, such as the Swift runtime's crash reporter.
  nonisolated(unsafe) private static let former = UnsafeMutablePointer<sigaction>.allocate(capacity: 64)

  static func begin(jobs: Int) {
    for job in 0..<min(jobs, 1_024) { seeds[job] = .max }
    count = min(jobs, 1_024)
  }

  static func watch(_ number: Int32) {
    var action = sigaction()
    action.__sigaction_handler.sa_handler = handler
    sigaction(number, &action, former + Int(number))
  }

  static func unwatch(_ number: Int32) { sigaction(number, former + Int(number), nil) }

  static func recordSeed(_ job: Int, _ seed: UInt64, _ text: String) {
    guard job < count else { return }
    let place = words + job * wordsLength
    var length = 0
    for byte in text.utf8.prefix(wordsLength - 1) {
      length += 1
      place[length] = byte
    }
    place[0] = UInt8(length)
    seeds[job] = seed
  }

  static let handler: @convention(c) (Int32) -> Void = { number in
    CrashMemory.write("\neraft: the process trapped; one of these seeds violated a precondition:\n")
    for job in 0..<CrashMemory.count where CrashMemory.seeds[job] != .max {
      CrashMemory.write("  eraft fuzz --jobs 1 --seeds ")
      CrashMemory.write(CrashMemory.seeds[job])
      let place = CrashMemory.words + job * CrashMemory.wordsLength
      _ = Foundation.write(STDERR_FILENO, place + 1, Int(place[0]))
      CrashMemory.write("\n")
    }
    // Re-raise the signal for the previous handler, such as the Swift runtime's crash reporter.
    CrashMemory.unwatch(number)
    raise(number)
  }

  private static func write(_ text: StaticString) {
    _ = Foundation.write(STDERR_FILENO, text.utf8Start, text.utf8CodeUnitCount)
  }

  private static func write(_ number: UInt64) {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 20) { digits in
      var rest = number
      var place = 20
      repeat {
        place -= 1
        digits[place] = UInt8(ascii: "0") + UInt8(rest % 10)
        rest /= 10
      } while rest > 0
      _ = Foundation.write(STDERR_FILENO, digits.baseAddress! + place, 20 - place)
    }
  }
}
